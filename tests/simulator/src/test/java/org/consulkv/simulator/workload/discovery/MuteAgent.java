package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.server.discovery.unwritten.UnwrittenFailures;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.consulkv.simulator.workload.discovery.ProbedMachine.Target;
import org.consulkv.state.catalog.Check;
import org.jspecify.annotations.Nullable;

/// A client agent keeps gossiping while it cannot write, because the server port is blocked or its
/// token is deleted. Meanwhile the targets of its checks die and return.
///
/// At all times, gossip must not fail a check whose target has never died, nor `serfHealth`. Once
/// the faults have healed, these rules are judged too:
///
/// - Each dead target is critical within a minute, and no other check is.
/// - A new leader fails nothing in its first 30 s.
/// - A target that returns before gossip could report it stays passing.
/// - When the agent can write again, living targets pass, and stay so under any leader.
public final class MuteAgent implements Workload {
  private static final Duration BOUND = Duration.ofMinutes(1);
  private static final Duration STEP = Duration.ofMillis(250);

  private @Nullable ProbedMachine machine;

  /// The rare situations of this workload.
  enum Situation {
    FAILURE_BEHIND_BLOCKED_PORT,
    FAILURE_WITHOUT_TOKEN,
    FAILURES_IN_SEVERAL_ANSWERS,
    FAILURE_REPORTED_TO_NEW_LEADER,
    DEREGISTRATION_IN_GOSSIP
  }

  @Override
  public ClusterSettings adjust(ClusterSettings chosen) {
    return chosen.withAcl(true);
  }

  /// The machine has a token of its own.
  @Override
  public String rules() {
    return "";
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    var started = new ProbedMachine(operator);
    machine = started;
    callers.repeat("judge", 1, _ -> requireInnocentChecksUntouched(operator, started));
    callers.repeat("mute", 1, caller -> disturb(caller, started));
  }

  private static void disturb(Caller caller, ProbedMachine machine) {
    SimulationRandom random = caller.random();
    if (random.chance(0.15)) {
      machine.unmute();
    } else if (random.chance(0.3)) {
      machine.mute();
    } else {
      random.pick(machine.targets().stream().filter(it -> !it.isImmortal()).toList()).toggle();
    }
    caller.sleep(random.between(Duration.ofMillis(100), Duration.ofSeconds(8)));
  }

  private static void requireInnocentChecksUntouched(Caller operator, ProbedMachine machine) {
    operator
        .world()
        .check(!machine.serfHealthOutput().contains("in gossip"), "gossip has set serfHealth");
    for (Target target : machine.targets()) {
      operator
          .world()
          .check(
              target.hasEverDied() || !machine.output(target).contains("in gossip"),
              "gossip has failed %s, which has never died",
              target);
    }
  }

  @Override
  public void judge(Caller operator) {
    ProbedMachine machine = Objects.requireNonNull(this.machine);
    SimulationRandom random = operator.random();
    machine.unmute();
    machine.targets().forEach(Target::revive);
    // Gossip may have declared the agent failed, and tries such a member only every 30 s.
    awaitTruth(operator, machine, Duration.ofMinutes(3));
    operator.sleep(UnwrittenFailures.LEADER_DELAY);
    List<Target> mortal = machine.targets().stream().filter(it -> !it.isImmortal()).toList();

    machine.mute();
    operator
        .world()
        .reached(
            machine.isBlocked()
                ? Situation.FAILURE_BEHIND_BLOCKED_PORT
                : Situation.FAILURE_WITHOUT_TOKEN);
    List<Target> spared = mortal.subList(0, 2);
    List<Target> victims = mortal.subList(2, mortal.size());
    if (victims.size() > 64) {
      operator.world().reached(Situation.FAILURES_IN_SEVERAL_ANSWERS);
    }
    if (random.chance(0.5) && changeLeader(operator)) {
      killUnderNewLeader(operator, machine, victims, spared.getFirst());
    } else {
      victims.forEach(Target::kill);
      awaitTruth(operator, machine, BOUND);
    }

    // The leader has finished with the first announcement, and must notice the second.
    hold(operator, machine, Duration.ofSeconds(15), _ -> true);
    Target last = spared.getLast();
    if (random.chance(0.7) && machine.deregister(last)) {
      operator.world().reached(Situation.DEREGISTRATION_IN_GOSSIP);
    } else {
      last.kill();
    }
    awaitTruth(operator, machine, BOUND);

    mortal.forEach(Target::revive);
    machine.unmute();
    awaitTruth(operator, machine, BOUND);
    boolean _ = random.chance(0.5) && changeLeader(operator);
    hold(operator, machine, UnwrittenFailures.LEADER_DELAY.plusSeconds(15), _ -> true);
    machine.stop();
  }

  /// Also lets one target return after its failure was announced, but before the leader asks.
  private static void killUnderNewLeader(
      Caller operator, ProbedMachine machine, List<Target> victims, Target returning) {
    operator.world().reached(Situation.FAILURE_REPORTED_TO_NEW_LEADER);
    victims.forEach(Target::kill);
    returning.kill();
    operator.sleep(Duration.ofSeconds(23));
    for (Target target : machine.targets()) {
      operator
          .world()
          .check(
              machine.status(target).equals(Check.PASSING),
              "a new leader has failed %s too early",
              target);
    }
    returning.revive();
    hold(operator, machine, Duration.ofSeconds(20), Target::isAlive);
    awaitTruth(operator, machine, BOUND.minusSeconds(43));
  }

  /// Returns whether another server leads, since at most three seconds.
  private static boolean changeLeader(Caller operator) {
    Optional<Node> before = operator.cluster().leader();
    Request transfer = Request.post("/v1/operator/raft/transfer-leader");
    operator.send(before.orElseThrow(), transfer, Duration.ofSeconds(3));
    operator.await(
        "a leader",
        BOUND,
        () -> operator.cluster().leader().isEmpty() ? Optional.of("none") : Optional.empty());
    return !operator.cluster().leader().equals(before);
  }

  private static void awaitTruth(Caller operator, ProbedMachine machine, Duration within) {
    operator.await("the true statuses", within, () -> wrongStatus(machine, _ -> true));
  }

  /// Requires that the selected targets have their true status throughout this time.
  private static void hold(
      Caller operator, ProbedMachine machine, Duration time, Predicate<Target> selected) {
    for (long i = time.dividedBy(STEP); i > 0; i--) {
      Optional<String> wrong = wrongStatus(machine, selected);
      operator.world().check(wrong.isEmpty(), "%s", wrong.orElse(""));
      operator.sleep(STEP);
    }
  }

  private static Optional<String> wrongStatus(ProbedMachine machine, Predicate<Target> selected) {
    if (!machine.isListed()) {
      return Optional.of("serfHealth is not passing");
    }
    return machine.targets().stream()
        .filter(selected)
        .filter(it -> machine.status(it).equals(Check.PASSING) != it.isAlive())
        .findFirst()
        .map(it -> "%s is %s: %s".formatted(it, machine.status(it), machine.output(it)));
  }
}
