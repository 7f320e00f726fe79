package org.consulkv.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RpcServerStopTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final int ROUNDS = 20;

  private final RpcConnections client =
      RpcConnections.start("rpc-client", Optional::empty, RpcLimits.DEFAULT);

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void callersKnowWhichCallsWereNotExecuted() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      AtomicInteger executed = new AtomicInteger();
      RpcMethods methods =
          new RpcMethods()
              .on(
                  "count",
                  request -> {
                    executed.incrementAndGet();
                    return CompletableFuture.completedFuture(request);
                  });
      RpcServer server = start(methods);
      List<CompletableFuture<Bytes>> calls = callWhileStopping(server, executed);
      int answered = 0;
      for (CompletableFuture<Bytes> call : calls) {
        Reason failure = failure(call);
        if (failure == null) {
          answered++;
        } else {
          assertThat(failure).isEqualTo(Reason.UNREACHABLE);
        }
      }
      assertThat(executed).hasValue(answered);
    }
  }

  private List<CompletableFuture<Bytes>> callWhileStopping(
      RpcServer server, AtomicInteger executed) {
    CompletableFuture<Void> stopping = new CompletableFuture<>();
    Thread stop =
        Thread.ofVirtual()
            .start(() -> {
              Await.until(() -> executed.get() > 100);
              server.close();
              stopping.complete(null);
            });
    List<CompletableFuture<Bytes>> calls = new ArrayList<>();
    while (!stopping.isDone()) {
      calls.add(client.call(server.address(), "count", Bytes.EMPTY, LONG));
      if (calls.size() % 64 == 0) { // stays below the limit of calls per connection
        boolean _ = failure(calls.getLast()) == null;
      }
    }
    assertThat(stop).isNotNull();
    return calls;
  }

  @Test
  void callersDoNotKnowTheOutcomeOfCallsInProgress() throws IOException {
    CompletableFuture<Bytes> unfinished = new CompletableFuture<>();
    AtomicInteger begun = new AtomicInteger();
    RpcServer server =
        start(
            new RpcMethods()
                .on(
                    "wait",
                    _ -> {
                      begun.incrementAndGet();
                      return unfinished;
                    }));
    CompletableFuture<Bytes> call = client.call(server.address(), "wait", Bytes.EMPTY, LONG);
    Await.until(() -> begun.get() == 1);
    server.close();
    assertThat(failure(call)).isEqualTo(Reason.LOST);
    assertThat(unfinished).isCancelled();
  }

  private static RpcServer start(RpcMethods methods) throws IOException {
    return RpcServer.start(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        methods,
        Optional::empty,
        RpcLimits.DEFAULT);
  }

  /// The reason for which a call failed; null if it succeeded.
  private static @Nullable Reason failure(CompletableFuture<Bytes> call) {
    try {
      Bytes _ = call.orTimeout(20, SECONDS).join();
      return null;
    } catch (CompletionException e) {
      if (e.getCause() instanceof RpcException known) {
        return known.reason();
      }
      throw e;
    }
  }
}
