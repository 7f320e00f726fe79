package org.consulkv.telemetry.server;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcMethods.RpcHandler;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.SampleMetric;

/// Metrics of the calls between servers, under Consul's names: requests of other agents, and Raft
/// messages.
///
/// Threading: thread-safe.
public final class RpcMetrics implements RpcMethods.Decorator, RaftObserver {
  /// Consul's names for the Raft methods.
  private static final Map<String, SampleMetric> RAFT =
      Map.of(
          "raft.append", SampleMetric.RAFT_RPC_APPEND_ENTRIES,
          "raft.vote", SampleMetric.RAFT_RPC_REQUEST_VOTE,
          "raft.snapshot", SampleMetric.RAFT_RPC_INSTALL_SNAPSHOT);

  private final Metrics metrics;
  private final Counter requests;
  private final Counter errors;
  private final Counter elections;
  private final Sample replication;
  private final Sample heartbeats;
  private final Map<String, Follower> followers = new ConcurrentHashMap<>();

  private record Follower(Sample heartbeat, Sample append, Counter entries) {}

  public RpcMetrics(Metrics metrics) {
    this.metrics = metrics;
    heartbeats = metrics.sample(SampleMetric.RAFT_RPC_PROCESS_HEART_BEAT);
    requests = metrics.counter(CounterMetric.RPC_REQUEST);
    errors = metrics.counter(CounterMetric.RPC_REQUEST_ERROR);
    elections = metrics.counter(CounterMetric.RAFT_STATE_CANDIDATE);
    replication = metrics.sample(SampleMetric.RAFT_REPLICATION_APPEND_ENTRIES);
  }

  @Override
  public RpcHandler decorate(String method, RpcHandler handler) {
    SampleMetric raft = RAFT.get(method);
    if (raft != null) {
      return timed(handler, metrics.sample(raft));
    }
    return method.startsWith("raft.") ? handler : request -> counted(handler, request);
  }

  private static RpcHandler timed(RpcHandler handler, Sample time) {
    return request -> {
      long start = System.nanoTime();
      CompletableFuture<Bytes> answer = handler.answer(request);
      var _ = answer.thenRun(() -> time.record(System.nanoTime() - start));
      return answer;
    };
  }

  private CompletableFuture<Bytes> counted(RpcHandler handler, Bytes request) {
    requests.add(1);
    CompletableFuture<Bytes> answer;
    try {
      answer = handler.answer(request);
    } catch (RuntimeException e) {
      errors.add(1);
      throw e;
    }
    var _ =
        answer.whenComplete((_, failure) -> {
          if (failure != null && !answer.isCancelled()) {
            errors.add(1);
          }
        });
    return answer;
  }

  @Override
  public void callRefused() {
    errors.add(1);
  }

  @Override
  public void electionStarted() {
    elections.add(1);
  }

  @Override
  public void appended(String follower, int entries, long nanos) {
    Follower to = followers.get(follower);
    if (to == null) {
      to = followers.computeIfAbsent(follower, this::follower);
    }
    if (entries == 0) {
      to.heartbeat.record(nanos);
    } else {
      replication.record(nanos);
      to.append.record(nanos);
      to.entries.add(entries);
    }
  }

  @Override
  public void heartbeatProcessed(long nanos) {
    heartbeats.record(nanos);
  }

  @Override
  public void snapshotTaken(long nanos) {
    metrics.sample(SampleMetric.RAFT_SNAPSHOT_TAKE_SNAPSHOT).record(nanos);
  }

  @Override
  public void connectionAccepted() {
    metrics.counter(CounterMetric.RPC_ACCEPT_CONN).add(1);
  }

  private Follower follower(String id) {
    return new Follower(
        metrics.sample(SampleMetric.RAFT_REPLICATION_HEARTBEAT, id),
        metrics.sample(SampleMetric.RAFT_REPLICATION_APPEND_ENTRIES_RPC, id),
        metrics.counter(CounterMetric.RAFT_REPLICATION_APPEND_ENTRIES_LOGS, id));
  }
}
