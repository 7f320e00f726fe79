package org.consulkv.simulator.workload.rollout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.rollout.Instance;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.consulkv.simulator.workload.rollout.Settings.Effect;
import org.consulkv.simulator.workload.watch.CommittedStates;
import org.jspecify.annotations.Nullable;

/// A [Team] changes the configuration of a service whose instances are real [Reader]s. The
/// [Contract] judges each step. When all is calm again, every instance must have healed, a good
/// version must reach all in waves, and a bad one must be refused.
public final class Rollouts implements Workload {
  /// Includes a round of anti-entropy, which follows a restore.
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  private final List<Reader> readers = new ArrayList<>();
  private @Nullable Contract contract;

  enum Situation {
    INSTANCE_HEALED,
    REFUSED_VERSION_RETRIED,
    GUARD_SUCCEEDED,
    GUARD_UNDID,
    MAINTENANCE_KEPT,
    DEPENDENCY_FAILED
  }

  /// Two of three seeds have the history, from which a new instance gets proven files.
  @Override
  public ClusterSettings adjust(ClusterSettings chosen) {
    return chosen.clients() > 1 ? chosen.withConfig("kv_history { enabled = true }") : chosen;
  }

  @Override
  public boolean toleratesRestores() {
    return true;
  }

  @Override
  public String rules() {
    return """
    node_prefix "" { policy = "read" }
    node "_agentless" { policy = "write" }
    service "rolled" { policy = "write" }
    key_prefix "config/rolled/" { policy = "write" }
    """;
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    var judge = new Contract(operator.world(), operator.cluster().clients().size() > 1);
    contract = judge;
    CommittedStates.observe(operator.cluster(), judge::committed);
    var deployment =
        new Reader.Deployment(
            operator.cluster(),
            callers.token(),
            operator.random().chance(0.5),
            operator.random().chance(0.5));
    operator
        .world()
        .trace()
        .add(
            operator.name(),
            "ROLLOUTS are agentless: "
                + deployment.isAgentless()
                + ", reload: "
                + deployment.reloads());
    operator.require(Request.put("/v1/kv/" + Settings.PREFIX + ".now", Team.LAST_EMERGENCY));
    String first = write(operator, Effect.GOOD, 0);
    for (int i = operator.random().pick(List.of(2, 3, 4, 4, 5, 8)); i > 0; i--) {
      readers.add(new Reader("rolled" + (readers.size() + 1), deployment, judge));
      readers.getLast().start();
    }
    awaitAll(operator, "the first version", it -> hasProven(it, first));
    callers.start(
        operator.world().network().addHost("team"),
        "team",
        caller -> new Team(caller, operator, deployment, readers, judge).work());
  }

  @Override
  public void judge(Caller operator) {
    Contract judge = Objects.requireNonNull(contract);
    endRestoredMaintenances(operator, judge);
    awaitAll(operator, "rule 1, that all heal", it -> !judge.mustHeal(it.id()));

    String repair = write(operator, Effect.GOOD, 1001);
    awaitAll(
        operator,
        "rule 4, that a repair reaches all",
        it -> {
          it.start(); // as a service manager does
          return hasProven(it, repair);
        });

    requireWaves(operator, judge);
    switch (operator.random().between(1, 3)) {
      case 1 -> requireRepairOfAll(operator, judge);
      case 2 -> requirePassingBrokenInstance(operator, judge);
      default -> requirePassingMaintenance(operator, judge);
    }
    requireRefusal(operator, judge);
    readers.forEach(Reader::kill);
  }

  /// A snapshot brings back the maintenance that the team has ended, and no agent corrects that for
  /// an agentless instance.
  private static void endRestoredMaintenances(Caller operator, Contract judge) {
    for (Instance instance : judge.catalog().instances()) {
      if (instance.problem().contains(Team.REASON)) {
        operator.retry(
            Request.put(
                "/v1/agent/service/maintenance/" + instance.id() + "?enable=false&agentless", ""));
      }
    }
  }

  private void requireWaves(Caller operator, Contract judge) {
    long _ = judge.takeLeastPassing();
    Reader full = operator.random().pick(readers);
    full.disk().setFull(operator.random().chance(0.3));
    String good = write(operator, Effect.GOOD, 1002);
    awaitAll(
        operator,
        "rule 4, that a good version passes a full disk",
        it -> it.disk().isFull() || hasProven(it, good));
    full.disk().setFull(false);
    awaitAll(operator, "rule 4, that a good version reaches all", it -> hasProven(it, good));
    long out = readers.size() - judge.takeLeastPassing();
    operator
        .world()
        .check(
            out <= Math.max(1, readers.size() / 4),
            "rule 4: a good version took %d of %d instances out of discovery",
            out,
            readers.size());
  }

  /// A dependency has moved, and only new files have its address.
  private void requireRepairOfAll(Caller operator, Contract judge) {
    String repair = Effect.GOOD.value(1004);
    readers.forEach(reader -> reader.failWith(it -> !it.value().equals(repair)));
    awaitAll(operator, "the outage", it -> judge.catalog().probeFails(it.id()));
    String _ = write(operator, Effect.GOOD, 1004);
    awaitAll(operator, "rule 3, that a repair reaches all", it -> hasProven(it, repair));
    readers.forEach(reader -> reader.failWith(_ -> false));
  }

  private void requirePassingBrokenInstance(Caller operator, Contract judge) {
    Reader broken = operator.random().pick(List.of(readers.getFirst(), readers.getLast()));
    judge.setBroken(broken.id(), true);
    String good = write(operator, Effect.GOOD, 1005);
    awaitAll(
        operator,
        "rule 4, that a good version passes an instance that cannot start",
        it -> it.equals(broken) ? !it.isRunning() : hasProven(it, good));
    judge.setBroken(broken.id(), false);
    broken.start();
    awaitAll(operator, "rule 4, that a good version reaches all", it -> hasProven(it, good));
  }

  private void requirePassingMaintenance(Caller operator, Contract judge) {
    Reader flapping = operator.random().pick(readers);
    String good = Effect.GOOD.value(1006);
    setMaintenance(operator, flapping, "true&reason=" + Team.REASON);
    String _ = write(operator, Effect.GOOD, 1006);
    awaitAll(
        operator,
        "rule 4, that an instance in maintenance loads a good version",
        it -> !it.equals(flapping) || judge.runs(it.id()).orElseThrow().value().equals(good));
    operator.sleep(Duration.ofSeconds(4));
    flapping.failWith(_ -> true);
    operator.sleep(Duration.ofSeconds(4));
    flapping.failWith(_ -> false);
    awaitAll(
        operator,
        "rule 4, that a good version passes an instance in maintenance",
        it -> it.equals(flapping) || hasProven(it, good));
    operator.sleep(Reader.BAKE);
    setMaintenance(operator, flapping, "false");
    awaitAll(operator, "rule 4, that a good version reaches all", it -> hasProven(it, good));
  }

  private static void setMaintenance(Caller operator, Reader reader, String enable) {
    Reply reply = operator.send(reader.agent(), reader.maintenance(enable), Duration.ofSeconds(30));
    operator.world().check(reply.isOk(), "the maintenance of %s: %s", reader.id(), reply);
  }

  private void requireRefusal(Caller operator, Contract judge) {
    String good = judge.catalog().value(Settings.FILE);
    long index = judge.catalog().index();
    Effect bad = operator.random().pick(List.of(Effect.INVALID, Effect.EXITS, Effect.FAILS_CHECK));
    String value = write(operator, bad, 1003);
    operator.await(
        "rule 1, that a refusal is published",
        Duration.ofMinutes(1),
        () ->
            Optional.of("there is none")
                .filter(_ -> judge.catalog().refusals().noneMatch(it -> it.index() > index)));
    operator.sleep(Reader.BAKE.multipliedBy(2));
    operator
        .world()
        .check(
            judge.triers(value).size() == 1,
            "rule 3: %s have tried a bad version",
            judge.triers(value));
    awaitAll(operator, "rule 1, that the proven files return", it -> hasProven(it, good));
    if (operator.random().chance(0.5)) {
      var retry = new GuardedRun(operator, "retry", value, readers, judge);
      operator.await(
          "rule 5, that a guarded retry ends",
          PATIENCE,
          () -> Optional.of("it runs").filter(_ -> retry.isRunning()));
      awaitAll(operator, "rule 1, that all heal after a retry", it -> hasProven(it, good));
    }
  }

  private static String write(Caller operator, Effect effect, int number) {
    String value = effect.value(number);
    operator.world().trace().add(operator.name(), "WRITES " + value);
    operator.require(Request.put("/v1/kv/" + Settings.PREFIX + Settings.FILE, value));
    return value;
  }

  /// Whether it runs the value, passes, and has published the end of its probation.
  private boolean hasProven(Reader reader, String value) {
    Contract judge = Objects.requireNonNull(contract);
    Optional<Settings> runs = judge.runs(reader.id()).filter(it -> it.value().equals(value));
    return runs.isPresent()
        && judge
            .catalog()
            .instance(reader.id())
            .filter(it -> it.state() == Instance.State.PASSING)
            .map(Instance::publication)
            .filter(it -> it.loaded().version().equals(runs.get().version()) && !it.isOnProbation())
            .isPresent();
  }

  private void awaitAll(Caller operator, String goal, Predicate<Reader> isDone) {
    Contract judge = Objects.requireNonNull(contract);
    operator.await(
        goal,
        PATIENCE,
        () ->
            readers.stream().filter(isDone.negate()).toList().stream()
                .findFirst()
                .map(Reader::id)
                .map(id -> id + " runs " + judge.runs(id) + " as " + judge.catalog().instance(id)));
  }
}
