package org.consulkv.faults.bounds;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.faults.node.Credentials;
import org.consulkv.faults.node.TimeLimits;

/// A client that writes and reads a key while others attack the server. Each request has a new
/// connection, so that all event loops of the server get some.
///
/// Threading: sends requests on its own thread, which owns its state; the methods are thread-safe.
final class Bystander implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Request WRITE = new Request("PUT", "/v1/kv/bystander", "value");
  private static final Request READ = new Request("GET", "/v1/kv/bystander?raw", "");

  /// Between two calls of [#takeComplaint], it may be refused this often, and once more for each
  /// [#REQUESTS_PER_REFUSAL] requests.
  private static final int FREE_REFUSALS = 10;

  private static final int REQUESTS_PER_REFUSAL = 20;

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final int port;
  private int requests;
  private int refusals;
  private int allRefusals;
  private Duration slowest = Duration.ZERO;
  private Optional<String> complaint = Optional.empty();

  Bystander(int port) {
    this.port = port;

    var _ = thread.scheduleWithFixedDelay(this::ask, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void ask() {
    measure(WRITE, "true");
    measure(READ, "value");
  }

  private void measure(Request request, String expected) {
    long startNanos = System.nanoTime();
    Request.Response response = request.send(port, Credentials.TOKEN);
    requests++;
    // On a starved machine, a server is right to refuse now and then.
    while (response.text().contains("overloaded")
        && System.nanoTime() - startNanos < TimeLimits.BYSTANDER.toNanos()) {
      refusals++;
      allRefusals++;
      LockSupport.parkNanos(PAUSE.toNanos());
      response = request.send(port, Credentials.TOKEN);
    }
    Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
    slowest = time.compareTo(slowest) > 0 ? time : slowest;
    if (complaint.isEmpty()
        && (!response.text().startsWith(expected) || time.compareTo(TimeLimits.BYSTANDER) > 0)) {
      complaint =
          Optional.of(
              "another client's %s got %s after %d ms"
                  .formatted(request.method(), response, time.toMillis()));
    }
  }

  /// Writes and reads once more. If the attack ends only afterwards, it cannot have blocked this
  /// client for as long as it lasted.
  void awaitRound() {
    CompletableFuture.runAsync(this::ask, thread).join();
  }

  /// Waits for the requests in progress, and returns the first wrong or slow response since the
  /// last call, or that too many were refused.
  Optional<String> takeComplaint() {
    return CompletableFuture.supplyAsync(
            () -> {
              Optional<String> taken = complaint.or(this::tooManyRefusals);
              requests = 0;
              refusals = 0;
              complaint = Optional.empty();
              return taken;
            },
            thread)
        .join();
  }

  private Optional<String> tooManyRefusals() {
    return refusals <= FREE_REFUSALS + requests / REQUESTS_PER_REFUSAL
        ? Optional.empty()
        : Optional.of(
            "another client was refused %d times in %d requests".formatted(refusals, requests));
  }

  @Override
  public void close() {
    thread.close();
    System.out.printf(
        "slowest response to another client: %d ms; refusals: %d%n",
        slowest.toMillis(), allRefusals);
  }
}
