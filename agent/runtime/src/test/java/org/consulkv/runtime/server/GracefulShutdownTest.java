package org.consulkv.runtime.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.engine.blocking.BlockingQuery;
import org.consulkv.server.engine.blocking.Waiter;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class GracefulShutdownTest {
  private final VirtualTime time = new VirtualTime();
  private final Store store = new Store();
  private final DirectLog<Outcome> log = new DirectLog<>(store);
  private final Server server =
      Server.start(
          log,
          store,
          time,
          time,
          new SeededRandomSource(1),
          ServerConfig.of("node1", "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", "dc1", "127.0.0.1"));
  private final RequestGate gate = RequestGate.opened();
  private final RpcMethods services = new RpcMethods();
  private final GracefulShutdown shutdown = new GracefulShutdown(server, gate, time);

  @Test
  void completesAtOnceOnASingleIdleServer() {
    log.lead(true);
    assertThat(shutdown.start()).isCompleted();
    assertThat(gate.isStopping()).isTrue();
  }

  @Test
  void answersBlockingQueriesAndWaitsForRequestsInProgress() {
    log.lead(true);
    CompletableFuture<Bytes> write = new CompletableFuture<>();
    RpcMethods _ =
        services.behind(gate).on("write", _ -> write).on("watch", _ -> new Watch().begin());
    CompletableFuture<Bytes> watched = call("watch");
    CompletableFuture<Bytes> written = call("write");
    assertThat(watched).isNotDone();

    CompletableFuture<Void> ready = shutdown.start();
    assertThat(watched).isCompletedWithValue(Bytes.utf8("present"));
    assertThat(ready).isNotDone();
    write.complete(Bytes.EMPTY);
    assertThat(written).isCompleted();
    assertThat(ready).isCompleted();
    assertThat(shutdown.start()).isSameAs(ready);
  }

  private CompletableFuture<Bytes> call(String method) {
    return services.handler(method).orElseThrow().answer(Bytes.EMPTY);
  }

  private record Unchanging() implements BlockingQuery<Bytes> {
    @Override
    public Indexed<Bytes> evaluate(Snapshot snapshot, WatchSet watches) {
      return new Indexed<>(1, Bytes.utf8("present"));
    }
  }

  private final class Watch implements Waiter<Bytes> {
    private final CompletableFuture<Bytes> answer = new CompletableFuture<>();

    CompletableFuture<Bytes> begin() {
      var _ = server.blockingQueries().ask(new Unchanging(), 0, 1, this);
      return answer;
    }

    @Override
    public Executor executor() {
      return Runnable::run;
    }

    @Override
    public void answer(Indexed<Bytes> result) {
      answer.complete(result.value());
    }

    @Override
    public void fail(RuntimeException failure) {
      answer.completeExceptionally(failure);
    }
  }
}
