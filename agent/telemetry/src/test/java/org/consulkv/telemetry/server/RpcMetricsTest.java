package org.consulkv.telemetry.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.telemetry.metrics.MetricsDump;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class RpcMetricsTest {
  private final VirtualTime time = new VirtualTime();
  private final AgentMetrics metrics = new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time);
  private final RpcMetrics meters = new RpcMetrics(metrics);
  private final RpcMethods services = new RpcMethods(meters);

  @Test
  void countsRequestsAndErrorsButNoRaftMessages() {
    services
        .on("api", request -> CompletableFuture.completedFuture(request))
        .on("late", _ -> CompletableFuture.failedFuture(new IllegalStateException("no")))
        .on(
            "early",
            _ -> {
              throw new IllegalStateException("no");
            })
        .on("raft.append", request -> CompletableFuture.completedFuture(request))
        .on("raft.read", request -> CompletableFuture.completedFuture(request));

    for (String method : new String[] {"api", "late", "raft.append", "raft.read"}) {
      var _ = services.handler(method).orElseThrow().answer(Bytes.EMPTY);
    }
    assertThatThrownBy(() -> services.handler("early").orElseThrow().answer(Bytes.EMPTY))
        .isInstanceOf(IllegalStateException.class);

    assertThat(counters())
        .isEqualTo(Map.of("consul.rpc.request", 3.0, "consul.rpc.request_error", 2.0));
    assertThat(metrics.dump().samples())
        .extracting(MetricsDump.Summary::name)
        .containsExactly("consul.raft.rpc.appendEntries");
  }

  @Test
  void separatesEntriesFromHeartbeatsOfEachFollower() {
    meters.appended("a", 0, 10);
    meters.appended("a", 5, 10);
    meters.appended("b", 2, 10);
    meters.electionStarted();

    assertThat(counters())
        .isEqualTo(
            Map.of(
                "consul.raft.replication.appendEntries.logs{peer_id=a}", 5.0,
                "consul.raft.replication.appendEntries.logs{peer_id=b}", 2.0,
                "consul.raft.state.candidate", 1.0));
    assertThat(metrics.dump().samples())
        .extracting(summary -> summary.name() + summary.labels() + summary.count())
        .containsExactly(
            "consul.raft.replication.appendEntries{}2",
            "consul.raft.replication.appendEntries.rpc{peer_id=a}1",
            "consul.raft.replication.appendEntries.rpc{peer_id=b}1",
            "consul.raft.replication.heartbeat{peer_id=a}1");
  }

  private Map<String, Double> counters() {
    Map<String, Double> counters = new TreeMap<>();
    for (MetricsDump.Summary one : metrics.dump().counters()) {
      counters.put(one.name() + (one.labels().isEmpty() ? "" : one.labels()), one.sum());
    }
    return counters;
  }
}
