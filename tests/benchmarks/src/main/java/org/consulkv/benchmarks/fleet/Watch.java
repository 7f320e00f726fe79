package org.consulkv.benchmarks.fleet;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.forward.ApiCalls;
import org.consulkv.http.forward.ForwardedRequest;
import org.consulkv.http.forward.ForwardedResponse;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.ResponseSettings;
import org.consulkv.node.Agent;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.ports.Timers;

/// An application that repeats a blocking query through its agent. The calls are those with which
/// an agent forwards requests. It repeats the query at once, and one second after an error.
///
/// Threading: one query at a time; [#index] and [#stop] may be called by any thread.
final class Watch {
  private static final Duration TIMEOUT = Duration.ofMinutes(6);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final Router router;
  private final RequestOrigin origin;
  private final String path;
  private final Timers timers;
  private final LongAdder failures;
  private volatile long index;
  private volatile boolean stopped;

  Watch(Agent agent, String path, Timers timers, LongAdder failures) {
    router = agent.router();
    origin =
        new RequestOrigin(
            agent.config().node().name(),
            "127.0.0.1",
            ResponseSettings.of(agent.config()),
            false,
            1,
            "dc1");
    this.path = path;
    this.timers = timers;
    this.failures = failures;
    query();
  }

  /// The index of the last response.
  long index() {
    return index;
  }

  void stop() {
    stopped = true;
  }

  private void query() {
    Bytes request = ApiCalls.API.encodeRequest(request(path + "?index=" + index));
    var _ =
        router
            .toServer(new RoutedCall(ApiCalls.API.name(), request, true, TIMEOUT, router.nanos()))
            .thenApply(ApiCalls.API::decodeResponse)
            .thenCompose(response ->
                response.isLong()
                    ? CompletableFuture.supplyAsync(this::stream, Thread::startVirtualThread)
                    : CompletableFuture.completedFuture(response))
            .whenComplete((response, failure) -> {
              if (stopped) {
                return;
              }
              if (failure == null && response.status() == 200) {
                index = response.index();
                timers.after(Duration.ZERO, this::query);
              } else {
                failures.increment();
                timers.after(RETRY_PAUSE, this::query);
              }
            });
  }

  /// Fetches a response that is too long for a message, and returns its head. Blocks.
  private ForwardedResponse stream() {
    byte[] head = ApiCalls.API_STREAM.encodeRequest(request(path)).shared();
    byte[] sent =
        ByteBuffer.allocate(Integer.BYTES + head.length).putInt(head.length).put(head).array();
    try (InputStream in =
        router.exchange(
            router.anyServer(), ApiCalls.API_STREAM.name(), new ByteArrayInputStream(sent))) {
      Bytes response = Bytes.owning(in.readNBytes(new DataInputStream(in).readInt()));
      in.transferTo(OutputStream.nullOutputStream());
      return ApiCalls.API_STREAM.decodeResponse(response);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ForwardedRequest request(String target) {
    return new ForwardedRequest("GET", target, List.of(), Bytes.EMPTY, 0, origin, true);
  }
}
