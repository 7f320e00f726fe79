package org.consulkv.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.log.LogSettings;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.overload.Possession;
import org.consulkv.testkit.seed.Gen;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A caller takes something while other writes wait, and gives it up. Its first request stays open,
/// as behind a proxy.
class OvertakingTest {
  private static final Duration APART = ofMillis(200);
  private static final Duration PATIENT = ofSeconds(60);

  private static final String REGISTRANT = "X-Consul-Registrant";

  private static final ClusterSettings CLUSTER =
      new ClusterSettings(1, 2, true, 2, LogSettings.DEFAULT, List.of());

  @Test
  void oneAgentKeepsTheOrderWhileTheServerStalls() {
    Script.run(
        new Gen(1, 1),
        CLUSTER,
        operator -> {
          Node agent = operator.cluster().clients().getFirst();
          for (Possession.Kind kind : Possession.Kind.values()) {
            Possession thing = Possession.of(kind, operator);
            operator
                .cluster()
                .leader()
                .orElseThrow()
                .process()
                .orElseThrow()
                .process()
                .pause(ofSeconds(2));
            fillQueue(operator, agent);
            try (HttpCall take = operator.open(agent, thing.take())) {
              operator.sleep(APART);
              assertThat(operator.send(agent, thing.giveUp(), PATIENT).status()).isEqualTo(200);
              assertThat(take.await(PATIENT).status()).as("%s", kind).isEqualTo(200);
            }
            assertThat(thing.isTaken(operator)).as("%s", kind).isFalse();
          }
        });
  }

  /// Without the stall, the second request is answered before the first one continues.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWriteThatIsLateInItsAgentDoesNotUndoALaterOne(boolean serverStalls) {
    Script.run(
        new Gen(1, 1),
        CLUSTER,
        operator -> {
          Node agent = operator.cluster().clients().getFirst();
          List<Possession> things = new ArrayList<>();
          for (Possession.Kind kind : Possession.Kind.values()) {
            things.add(Possession.of(kind, operator));
          }
          things.add(localService(operator, agent));
          for (Possession thing : things) {
            if (serverStalls) {
              Node leader = operator.cluster().leader().orElseThrow();
              leader.process().orElseThrow().process().pause(ofSeconds(2));
              fillQueue(operator, agent);
            }
            agent.process().orElseThrow().http().orElseThrow().delay(thing.take(), ofSeconds(1));
            try (HttpCall take = operator.open(agent, thing.take())) {
              operator.sleep(ofMillis(700));
              assertThat(operator.send(agent, thing.giveUp(), PATIENT).status()).isEqualTo(200);
              Reply reply = take.await(PATIENT);
              assertThat(reply.isOk() || reply.hadNoEffect()).as("%s: %s", thing, reply).isTrue();
            }
            operator.sleep(ofSeconds(3));
            assertThat(thing.isTaken(operator)).as("%s", thing).isFalse();

            assertThat(operator.send(agent, thing.take(), PATIENT).status()).isEqualTo(200);
            assertThat(thing.isTaken(operator)).as("%s again", thing).isTrue();
          }
        });
  }

  private static Possession localService(Caller operator, Node agent) {
    Request register = Request.put("/v1/agent/service/register", "{\"Name\": \"local\"}");
    assertThat(operator.send(agent, register, PATIENT).status()).isEqualTo(200);
    return new Possession(
        register,
        Request.put("/v1/agent/service/deregister/local", ""),
        "/v1/catalog/service/local",
        "local");
  }

  /// The simulator has one datacenter. So this one is slow, and the other is unknown, which its
  /// server reports at once.
  @Test
  void aWriteDoesNotWaitForOneToAnotherDatacenter() {
    Script.run(
        new Gen(1, 1),
        CLUSTER,
        operator -> {
          Node agent = operator.cluster().leader().orElseThrow();
          for (Possession.Kind kind : Possession.Kind.values()) {
            Possession thing = Possession.of(kind, operator);
            operator.cluster().logs().setCommandCost(ofSeconds(3));
            try (HttpCall take = operator.open(agent, thing.take())) {
              operator.sleep(APART);
              String target = thing.giveUp().target();
              Request elsewhere =
                  Request.put(
                      target + (target.contains("?") ? "&" : "?") + "dc=dc2",
                      thing.giveUp().body());
              Reply reply = operator.send(agent, elsewhere, ofSeconds(1));
              if (target.startsWith("/v1/agent/")) { // these ignore the parameter
                assertThat(reply.status()).as("%s: %s", kind, reply).isEqualTo(Reply.LOST);
              } else {
                assertThat(reply.text()).as("%s", kind).contains("No path to datacenter");
              }
              assertThat(take.await(PATIENT).status()).as("%s", kind).isEqualTo(200);
            }
            operator.cluster().logs().setCommandCost(Duration.ZERO);
            operator.sleep(ofSeconds(5));
          }
        });
  }

  @Test
  void theDatacenterInTheBodyDecidesTheOrder() {
    Script.run(
        new Gen(1, 1),
        CLUSTER,
        operator -> {
          Node agent = operator.cluster().leader().orElseThrow();
          String body = "{\"Node\": \"n\", \"Address\": \"10.1.0.9\", \"Datacenter\": \"%s\"}";
          operator.cluster().logs().setCommandCost(ofSeconds(3));
          try (HttpCall take =
              operator.open(agent, Request.put("/v1/catalog/register", body.formatted("dc1")))) {
            operator.sleep(APART);
            Request elsewhere = Request.put("/v1/catalog/deregister", body.formatted("dc2"));
            assertThat(operator.send(agent, elsewhere, ofSeconds(1)).text())
                .contains("No path to datacenter");
            Request here = Request.put("/v1/catalog/deregister?dc=dc1", body.formatted(""));
            assertThat(operator.send(agent, here, PATIENT).status()).isEqualTo(200);
            assertThat(take.await(PATIENT).status()).isEqualTo(200);
          }
          operator.cluster().logs().setCommandCost(Duration.ZERO);
          assertThat(operator.retry(Request.get("/v1/catalog/nodes")).text())
              .doesNotContain("10.1.0.9");
        });
  }

  @Test
  void theLeaderRefusesAWriteThatWasOvertakenThroughAnotherAgent() {
    Script.run(
        new Gen(1, 1),
        CLUSTER,
        operator -> {
          List<Node> agents = operator.cluster().clients();
          for (Possession.Kind kind : Possession.Kind.values()) {
            Possession thing = Possession.of(kind, operator);
            operator.cluster().logs().setCommandCost(ofMillis(20));
            fillQueue(operator, agents.getFirst());
            fillQueue(operator, operator.cluster().leader().orElseThrow());
            try (HttpCall take = operator.open(agents.getFirst(), thing.take())) {
              operator.sleep(APART);
              operator.send(agents.getLast(), thing.giveUp(), PATIENT);
              Reply reply = take.await(PATIENT);
              assertThat(reply.isOk() || reply.hadNoEffect()).as("%s: %s", kind, reply).isTrue();
            }
            assertThat(thing.isTaken(operator)).as("%s", kind).isFalse();
            operator.cluster().logs().setCommandCost(Duration.ZERO);
            operator.sleep(ofSeconds(3));

            operator.require(thing.take());
            assertThat(thing.isTaken(operator)).as("%s again", kind).isTrue();
          }
        });
  }

  @Test
  void aWriteDoesNotPassARemovalThatWaitsInTheLeader() {
    Script.run(
        new Gen(1, 1),
        CLUSTER,
        operator -> {
          List<Node> agents = operator.cluster().clients();
          for (Possession.Kind kind : Possession.Kind.values()) {
            Possession thing = Possession.of(kind, operator);
            operator.cluster().logs().setCommandCost(ofSeconds(1));
            try (HttpCall _ = operator.open(agents.getFirst(), thing.take())) {
              operator.sleep(APART);
              try (HttpCall giveUp = operator.open(agents.getLast(), thing.giveUp())) {
                operator.sleep(APART);
                Reply again = operator.send(agents.getFirst(), thing.take(), PATIENT);
                assertThat(again.status()).as("%s: %s", kind, again).isEqualTo(200);
                assertThat(giveUp.await(PATIENT).status()).as("%s", kind).isEqualTo(200);
              }
            }
            operator.cluster().logs().setCommandCost(Duration.ZERO);
            assertThat(thing.isTaken(operator)).as("%s", kind).isTrue();
          }
        });
  }

  @Test
  void aProcessThatLeavesDoesNotFailTheRegistrationOfItsSuccessor() {
    Script.run(
        new Gen(1, 1),
        CLUSTER,
        operator -> {
          Possession instance = Possession.of(Possession.Kind.AGENTLESS, operator);
          operator.require(instance.take().withHeader(REGISTRANT, "1; takeover"));

          Reply successor =
              overtake(
                  operator,
                  instance.take().withHeader(REGISTRANT, "2; takeover"),
                  instance.giveUp().withHeader(REGISTRANT, "1"));

          assertThat(successor.status()).as("%s", successor).isEqualTo(200);
          assertThat(instance.isTaken(operator)).isTrue();
        });
  }

  @Test
  void theReleaseOfAContenderDoesNotFailAPlainPut() {
    Script.run(
        new Gen(1, 1),
        CLUSTER,
        operator -> {
          Request release = Possession.of(Possession.Kind.LOCK, operator).giveUp();
          Request put = Request.put(release.target().replaceFirst("[?].*", ""), "value");

          assertThat(overtake(operator, put, release).status()).isEqualTo(200);
        });
  }

  /// Returns the response to the first request, which waits in the queue of the leader.
  private static Reply overtake(Caller operator, Request first, Request second) {
    List<Node> agents = operator.cluster().clients();
    operator.cluster().logs().setCommandCost(ofMillis(20));
    fillQueue(operator, operator.cluster().leader().orElseThrow());
    try (HttpCall call = operator.open(agents.getFirst(), first)) {
      operator.sleep(APART);
      operator.send(agents.getLast(), second, PATIENT);
      return call.await(PATIENT);
    }
  }

  private static void fillQueue(Caller operator, Node agent) {
    for (int i = 0; i < 70; i++) {
      Request write = Request.put("/v1/kv/other/" + i, "");
      operator.process().spawn(() -> operator.send(agent, write, PATIENT));
    }
    operator.sleep(APART);
  }
}
