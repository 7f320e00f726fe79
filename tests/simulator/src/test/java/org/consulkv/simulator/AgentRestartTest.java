package org.consulkv.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.discovery.membership.AgentRestarts;
import org.consulkv.server.discovery.membership.ReportRestart;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.log.LogSettings;
import org.consulkv.simulator.machine.Network;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// The restart of a client agent says nothing about its services (ADR 0910).
class AgentRestartTest {
  private static final String LOOKUP = "/v1/health/service/web?passing";
  private static final Duration TTL = ofSeconds(10);

  /// Long enough for gossip to declare an agent failed.
  private static final Duration ABSENCE = ofSeconds(30);

  /// A probed instance with an alias, one with heartbeats, and a lock, all on one client agent.
  private static final class Machine {
    private final Caller operator;
    private final Node agent;
    private final SimulatedProcess programs;

    Machine(Caller operator, Node agent) {
      this.operator = operator;
      this.agent = agent;
      programs = operator.world().network().addHost("programs-" + agent).start("programs");
      programs.listen(80, "web");
      String target = programs.host().address().getHostAddress() + ":80";
      register(
          "probed", "\"TCP\":\"%s\",\"Interval\":\"20s\",\"Timeout\":\"3s\"".formatted(target));
      register("beating", "\"TTL\":\"%ds\"".formatted(TTL.toSeconds()));
      register("alias", "\"AliasService\":\"probed\"");
      operator
          .process()
          .spawn(() -> {
            while (programs.isAlive()) {
              operator.send(
                  agent, Request.put("/v1/agent/check/pass/service:beating", ""), ofSeconds(1));
              operator.sleep(ofSeconds(2));
            }
          });
      awaitListed(3, ofSeconds(30));
      String session = put("/v1/session/create", "").json().path("ID").asString();
      put("/v1/kv/lock/%s?acquire=%s".formatted(agent, session), "");
      operator.sleep(ofSeconds(5));
    }

    private void register(String id, String check) {
      put(
          "/v1/agent/service/register",
          "{\"ID\":\"%s\",\"Name\":\"web\",\"Check\":{%s}}".formatted(id, check));
    }

    private Reply put(String target, String body) {
      Reply reply = operator.send(agent, Request.put(target, body), ofSeconds(10));
      assertThat(reply.isOk()).as("%s: %s", target, reply).isTrue();
      return reply;
    }

    long listed() {
      return get(operator, LOOKUP)
          .json()
          .valueStream()
          .filter(it -> it.at("/Node/Node").asString().equals(agent.name()))
          .count();
    }

    void awaitListed(int count, Duration within) {
      operator.await(
          count + " instances",
          within,
          () -> Optional.of(listed()).filter(it -> it != count).map(it -> it + " are listed"));
    }

    boolean holdsLock() {
      return get(operator, "/v1/kv/lock/" + agent).json().path(0).has("Session");
    }

    void stopForRestart() {
      agent.stopForRestart();
      operator.await("the exit", ofSeconds(4), () -> agent.process().map(_ -> "it still runs"));
    }

    void crash() {
      agent.process().orElseThrow().process().kill();
    }

    boolean isShownRestarting() {
      return get(operator, "/v1/internal/ui/agents")
          .json()
          .valueStream()
          .anyMatch(it ->
              it.path("Name").asString().equals(agent.name()) && it.path("Restarting").asBoolean());
    }
  }

  private static Reply get(Caller operator, String target) {
    Reply reply =
        operator.send(
            operator.cluster().leader().orElseThrow(), Request.get(target), ofSeconds(10));
    assertThat(reply.isOk()).as("%s: %s", target, reply).isTrue();
    return reply;
  }

  private static void run(
      Gen gen, int clients, boolean acl, BiConsumer<Caller, List<Machine>> steps) {
    Script.run(
        gen,
        new ClusterSettings(3, clients, acl, 1, LogSettings.DEFAULT, List.of()),
        operator -> {
          List<Machine> machines =
              operator.cluster().clients().stream().map(it -> new Machine(operator, it)).toList();
          steps.accept(operator, machines);
          for (Machine machine : machines) {
            machine.programs.kill();
            machine.agent.start();
          }
        });
  }

  private static long probedIndex(Caller operator) {
    return get(operator, "/v1/health/checks/web?filter=ServiceID%3D%3Dprobed")
        .json()
        .at("/0/ModifyIndex")
        .asLong();
  }

  private static void run(Gen gen, BiConsumer<Caller, Machine> steps) {
    run(gen, 1, false, (operator, machines) -> steps.accept(operator, machines.getFirst()));
  }

  /// Returns the failure of a report that a server sends in the name of an agent; empty for none.
  private static Optional<String> report(Caller operator, ReportRestart report, String token) {
    var result = new ArrayList<Optional<String>>();
    AgentProcess leader = operator.cluster().leader().flatMap(Node::process).orElseThrow();
    leader
        .process()
        .execute(() ->
            AsyncErrors.whenDone(
                leader.agent().orElseThrow().cluster().execute(report, token),
                (_, failure) ->
                    result.add(Optional.ofNullable(failure).map(Throwable::getMessage))));
    operator.await(
        "an answer", ofSeconds(10), () -> Optional.of("none").filter(_ -> result.isEmpty()));
    return result.getFirst();
  }

  @SeededTest(runs = 6)
  void changesNoLookupAndReleasesNoLockInARollingRestart(Gen gen) {
    run(
        gen,
        3,
        gen.below(2) == 0,
        (operator, machines) -> {
          long index = get(operator, LOOKUP).index();
          for (Machine machine : machines) {
            machine.stopForRestart();
            operator.sleep(operator.random().between(ofMillis(500), ofSeconds(50)));
            assertThat(machine.isShownRestarting()).isTrue();
            machine.agent.start();
            operator.sleep(ofSeconds(5));
            assertThat(machine.isShownRestarting()).isFalse();
          }
          operator.sleep(AgentRestarts.LIMIT);

          assertThat(get(operator, LOOKUP).index()).isEqualTo(index);
          assertThat(machines).allMatch(Machine::holdsLock);
        });
  }

  @SeededTest(runs = 2)
  void failsAnAgentThatDoesNotReturnHoweverOftenItsRestartIsAnnounced(Gen gen) {
    run(
        gen,
        (operator, machine) -> {
          long startNanos = operator.world().nowNanos();
          machine.stopForRestart();
          while (machine.listed() > 0) {
            report(operator, new ReportRestart(machine.agent.name(), false), "");
            assertThat(Duration.ofNanos(operator.world().nowNanos() - startNanos))
                .isLessThan(AgentRestarts.LIMIT);
          }

          assertThat(Duration.ofNanos(operator.world().nowNanos() - startNanos))
              .isGreaterThan(ofSeconds(55));
          assertThat(machine.holdsLock()).isFalse();
          assertThat(report(operator, new ReportRestart(machine.agent.name(), false), ""))
              .isPresent();
          operator.sleep(ofSeconds(3));
          assertThat(machine.isShownRestarting()).isFalse();
        });
  }

  @SeededTest(runs = 1)
  void acceptsAnAnnouncementOnlyWithPermissionForTheNode(Gen gen) {
    run(
        gen,
        2,
        true,
        (operator, machines) -> {
          Machine victim = machines.getFirst();
          victim.crash();

          assertThat(
                  report(
                      operator,
                      new ReportRestart(victim.agent.name(), false),
                      machines.getLast().agent.agentToken()))
              .hasValueSatisfying(error -> assertThat(error).contains("Permission denied"));
          victim.awaitListed(0, ABSENCE);
        });
  }

  @SeededTest(runs = 2)
  void noticesACrashSoonAfterARestart(Gen gen) {
    run(
        gen,
        (operator, machine) -> {
          machine.stopForRestart();
          machine.agent.start();
          operator.sleep(ofSeconds(3));
          machine.crash();

          machine.awaitListed(0, ABSENCE);
        });
  }

  @SeededTest(runs = 2)
  void omitsInstancesThatHaveDiedOnceTheAgentIsBack(Gen gen) {
    run(
        gen,
        (operator, machine) -> {
          machine.stopForRestart();
          machine.programs.kill();
          operator.sleep(ABSENCE);
          machine.agent.start();

          machine.awaitListed(1, ofSeconds(3));
          machine.awaitListed(0, TTL);
        });
  }

  @SeededTest(runs = 1)
  void keepsAnInitialStatusAndSurvivesALaterCrash(Gen gen) {
    run(
        gen,
        (operator, machine) -> {
          machine.register("quiet", "\"TTL\":\"1h\",\"Status\":\"passing\"");
          machine.awaitListed(4, ofSeconds(3));
          long index = get(operator, LOOKUP).index();
          machine.stopForRestart();
          machine.agent.start();
          operator.sleep(ABSENCE);
          assertThat(get(operator, LOOKUP).index()).isEqualTo(index);

          machine.crash();
          machine.agent.start();
          operator.sleep(ABSENCE);
          assertThat(probedIndex(operator)).isLessThan(index);
          assertThat(machine.listed()).as("a status is carried over only once").isEqualTo(3);
        });
  }

  @SeededTest(runs = 2)
  void getsAnotherMinuteForARestartRightAfterTheStart(Gen gen) {
    run(
        gen,
        (operator, machine) -> {
          for (int i = 0; i < 2; i++) {
            machine.stopForRestart();
            operator.sleep(ofSeconds(40));
            machine.agent.start();
            operator.sleep(ofMillis(700));
          }

          assertThat(machine.holdsLock()).isTrue();
        });
  }

  /// The target of a probe may depend on the agent, and the token of an alias does.
  @SeededTest(runs = 2)
  void runsNoResumedCheckBeforeItHasReachedAServer(Gen gen) {
    run(
        gen,
        1,
        true,
        (operator, machines) -> {
          Machine machine = machines.getFirst();
          long index = get(operator, LOOKUP).index();
          machine.stopForRestart();
          Network network = operator.world().network();
          operator
              .cluster()
              .servers()
              .forEach(it -> it.process().orElseThrow().process().pause(ofSeconds(2)));
          network.cut(machine.agent.host(), machine.programs.host());
          machine.agent.start();
          operator.sleep(ofSeconds(1));
          network.reconnect();
          operator.sleep(ABSENCE);

          assertThat(get(operator, LOOKUP).index()).isEqualTo(index);
        });
  }

  @SeededTest(runs = 4)
  void leavesTheCatalogAsItIsAfterAShortCrash(Gen gen) {
    run(
        gen,
        (operator, machine) -> {
          long index = get(operator, LOOKUP).index();
          for (int i = 0; i < 3; i++) {
            machine.crash();
            machine.agent.start();
            operator.sleep(ABSENCE);
          }

          assertThat(get(operator, LOOKUP).index()).isEqualTo(index);
        });
  }

  /// The probe of a machine without power ends only with its timeout.
  @SeededTest(runs = 4)
  void doesNotTrustTheOldStatusesOfANodeThatHasFailed(Gen gen) {
    run(
        gen,
        (operator, machine) -> {
          machine.crash();
          machine.programs.host().cutPower();
          operator.sleep(ABSENCE);
          machine.agent.start();
          operator.sleep(ofSeconds(2));

          assertThat(machine.listed()).isZero();
        });
  }

  @SeededTest(runs = 4)
  void doesNotListDeadInstancesForEverWhileTheAgentKeepsRestarting(Gen gen) {
    boolean gracefully = gen.below(2) == 0;
    run(
        gen,
        (operator, machine) -> {
          machine.programs.host().cutPower();
          long endNanos = operator.world().nowNanos() + AgentRestarts.LIMIT.plus(ABSENCE).toNanos();
          while (operator.world().nowNanos() < endNanos) {
            if (gracefully) {
              machine.stopForRestart();
            } else {
              machine.crash();
            }
            machine.agent.start();
            operator.sleep(ofSeconds(2));
          }

          assertThat(machine.listed()).isZero();
        });
  }
}
