package org.consulkv.simulator;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.testkit.seed.Gen;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A client agent sends a change of an agentless instance to a server that is frozen, and that
/// handles it much later.
class AgentlessWritesTest {
  private static final Duration PAUSE = ofSeconds(30);
  private static final Duration TIMEOUT = ofSeconds(25);

  private static final Request REGISTER =
      Request.put("/v1/agent/service/register?agentless", "{\"Name\":\"web\"}");
  private static final Request DEREGISTER =
      Request.put("/v1/agent/service/deregister/web?agentless", "");

  enum Change {
    REGISTRATION,
    DEREGISTRATION,
    MAINTENANCE;

    Request request() {
      return switch (this) {
        case REGISTRATION -> REGISTER;
        case DEREGISTRATION -> DEREGISTER;
        case MAINTENANCE -> maintain(true);
      };
    }

    Request opposite() {
      return switch (this) {
        case REGISTRATION -> DEREGISTER;
        case DEREGISTRATION -> REGISTER;
        case MAINTENANCE -> maintain(false);
      };
    }

    private static Request maintain(boolean enable) {
      return Request.put("/v1/agent/service/maintenance/web?agentless&enable=" + enable, "");
    }
  }

  /// If the agent repeated the change and acknowledged it, its first copy would undo later changes.
  @ParameterizedTest
  @EnumSource
  void reportsAnUnknownOutcomeWhileAFollowerMayStillForwardTheChange(Change change) {
    Script.run(
        new Gen(1, 1),
        1,
        operator -> {
          SimulatedCluster cluster = operator.cluster();
          Host client = cluster.clients().getFirst().host();
          operator.require(REGISTER);
          operator.world().network().cut(client, cluster.leader().orElseThrow().host());
          operator.sleep(ofSeconds(10));

          Reply reply = sendToFrozenServer(operator, change);

          assertThat(reply.status()).isEqualTo(500);
          assertThat(reply.text()).contains("the change may have been made");
          operator.world().network().reconnect();
        });
  }

  @ParameterizedTest
  @EnumSource
  void makesTheChangeOnceIfTheLeaderIsReplaced(Change change) {
    Script.run(
        new Gen(1, 1),
        1,
        operator -> {
          operator.require(REGISTER);
          Node leader = operator.cluster().leader().orElseThrow();

          assertThat(sendToFrozenServer(operator, change).status()).isEqualTo(200);
          assertThat(leader.process().orElseThrow().process().isPaused()).isTrue();
          assertThat(isListed(operator)).isEqualTo(change == Change.REGISTRATION);

          operator.require(change.opposite());
          operator.sleep(PAUSE);
          assertThat(isListed(operator)).isEqualTo(change != Change.REGISTRATION);
        });
  }

  private static Reply sendToFrozenServer(Caller operator, Change change) {
    SimulatedCluster cluster = operator.cluster();
    AsyncErrors.whenDone(
        cluster.calls().next(call -> call.method().startsWith("agentless.")),
        (call, _) ->
            cluster.servers().stream()
                .filter(server -> server.host().address().equals(call.to().getAddress()))
                .forEach(server -> server.process().orElseThrow().process().pause(PAUSE)));
    return operator.send(cluster.clients().getFirst(), change.request(), TIMEOUT);
  }

  private static boolean isListed(Caller operator) {
    return !operator.require(Request.get("/v1/health/service/web?passing")).json().isEmpty();
  }
}
