package org.consulkv.registry.sync;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.Cluster;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.discovery.catalog.FailCheck;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;

/// Connects a simulated agent to the leader. Requests that were sent arrive even if the agent has
/// ended; without a leader they wait for a while.
final class SimulatedCatalog implements AntiEntropy.Catalog {
  private static final Duration HOLD = Duration.ofSeconds(7);
  private static final Duration POLL = Duration.ofMillis(200);

  private final SimulatedCluster cluster;
  private final SimulatedProcess agent;

  SimulatedCatalog(SimulatedCluster cluster, SimulatedProcess agent) {
    this.cluster = cluster;
    this.agent = agent;
  }

  @Override
  public CompletableFuture<CatalogView> view() {
    return call(leader ->
        leader.read(new SyncReads.View(agent.name), CallOptions.of("")).thenApply(Indexed::value));
  }

  @Override
  public CompletableFuture<Void> change(CatalogCommand command, String token) {
    return call(leader -> leader.execute(new CatalogWrites.Change(command, true), token));
  }

  @Override
  public CompletableFuture<Void> fail(Check check) {
    return call(leader -> leader.execute(FailCheck.of(check), ""));
  }

  private <T> CompletableFuture<T> call(Function<Cluster, CompletableFuture<T>> what) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    long endNanos = cluster.time.nanos() + HOLD.toNanos();
    cluster.later(() -> attempt(what, answer, endNanos));
    return answer;
  }

  private <T> void attempt(
      Function<Cluster, CompletableFuture<T>> what, CompletableFuture<T> answer, long endNanos) {
    if (cluster.leader().isPresent() && agent.knowsServers()) {
      var _ =
          what.apply(RegistryOperations.alone(cluster.leader().get()))
              .whenComplete(
                  (value, failure) -> cluster.later(() -> answer(answer, value, failure)));
    } else if (cluster.time.nanos() < endNanos) {
      cluster.time.after(POLL, () -> attempt(what, answer, endNanos));
    } else {
      answer(answer, null, new ApiException(ErrorKind.NO_LEADER, "No cluster leader"));
    }
  }

  private <T> void answer(
      CompletableFuture<T> answer,
      @org.jspecify.annotations.Nullable T value,
      @org.jspecify.annotations.Nullable Throwable failure) {
    if (!agent.running) {
      return;
    }
    if (failure == null) {
      answer.complete(value);
    } else {
      answer.completeExceptionally(failure);
    }
  }

  CompletableFuture<Long> awaitEntryChange(long index) {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    poll(new SyncReads.NodeEntry(agent.name), index, answer);
    return answer;
  }

  private void poll(SyncReads.NodeEntry question, long index, CompletableFuture<Long> answer) {
    cluster.time.after(
        POLL,
        () -> {
          long found =
              cluster
                  .leader()
                  .map(server ->
                      server
                          .gateway()
                          .read(Envelope.ofSystem(), question, QueryOptions.STALE)
                          .join()
                          .index())
                  .orElse(0L);
          if (answer.isDone() || !agent.running) {
            return;
          }
          if (found > index) {
            answer.complete(found);
          } else {
            poll(question, index, answer);
          }
        });
  }
}
