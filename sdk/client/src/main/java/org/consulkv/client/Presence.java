package org.consulkv.client;

import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consulkv.client.ConsulException.Kind;

/// The open requests by which an agent notices that this process has died.
///
/// The agent makes the check critical when the client closes the last presence request. So no
/// timeout may close one: an agent that is silent may only be paused, and would then take a living
/// instance out of discovery. A request is closed only after the agent has accepted a newer one, or
/// when the instance has left that agent.
///
/// Silence can also mean a dead connection. If heartbeats succeed while the newest request is
/// silent, another one is opened beside it, up to a limit. Beyond that, heartbeats alone apply.
///
/// For an agentless instance, the leader counts only the request that it has seen last, on
/// whichever agent. That need not be the one that was opened last. So a request is closed only for
/// one that was opened after its answer, or after it has been silent; and if an older one is
/// accepted late, a new one is opened to supersede it.
///
/// Consul takes the request for an ordinary heartbeat. It is not asked again until the agent may
/// have been replaced.
///
/// Threading: guarded by its own lock; the HTTP client's threads write only to volatile fields.
@SuppressWarnings("FutureReturnValueIgnored") // the callbacks do not throw
final class Presence {
  private static final int MAX_REQUESTS = 4;

  /// Three of the agent's intervals between lines.
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// Limits the wait for a response. A request that ends sooner is reopened with a backoff.
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Runnable wake;

  /// The oldest first.
  private final List<Request> requests = new ArrayList<>();

  private volatile boolean unsupported;

  /// @param wake called when a request ends, and when one is accepted late
  Presence(Runnable wake) {
    this.wake = wake;
  }

  /// Opens a request if necessary. Call it after a successful heartbeat with this target and body.
  ///
  /// @param agentless whether the requests to all agents count together
  synchronized void maintain(Agents agent, String target, byte[] body, boolean agentless) {
    requests.removeIf(request -> request.response.isDone());
    List<Request> open = at(agent.address());
    boolean needed = open.stream().allMatch(Request::isSilent) || (agentless && isOvertaken());
    if (!unsupported && open.size() < MAX_REQUESTS && needed) {
      HttpRequest put =
          agent
              .request(agent.address(), Agents.withQuery(target, "presence"))
              .PUT(BodyPublishers.ofByteArray(body))
              .build();
      agent.holdForPresence().ifPresent(lease -> open(agent.address(), lease, put));
    }
    List<Request> older = new ArrayList<>();
    for (Request request : agentless ? List.copyOf(requests) : at(agent.address())) {
      if (request.accepted && !request.response.isDone()) {
        older.stream()
            .filter(old -> !agentless || old.precedes(request) || old.isSilent())
            .forEach(this::cancel);
      }
      older.add(request);
    }
  }

  private void open(String address, Connections.Lease lease, HttpRequest put) {
    Request request = new Request(address, lease, put);
    requests.add(request);
    request.awaitAnswer();
  }

  /// Whether the leader may have seen an older request after the newest one.
  private boolean isOvertaken() {
    Request newest = requests.get(requests.size() - 1);
    return newest.accepted
        && requests.stream()
            .anyMatch(old -> !old.equals(newest) && old.accepted && !old.precedes(newest));
  }

  /// Throws if the newest request has ended right after its start.
  synchronized void requireStable() {
    if (requests.isEmpty() || !requests.get(requests.size() - 1).response.isDone()) {
      return;
    }
    Request ended = requests.remove(requests.size() - 1);
    if (!unsupported && System.nanoTime() - ended.openedNanos < SETTLE_NANOS) {
      HttpResponse<Void> answer = ended.response.exceptionally(error -> null).join();
      if (answer != null && answer.headers().firstValue("Retry-After").isPresent()) {
        throw new ConsulException(
            answer.statusCode(), "the presence request", "refused", answer.headers());
      }
      String reason =
          ended
              .response
              .handle((done, error) ->
                  error == null ? "status " + done.statusCode() : error.getMessage())
              .join();
      throw new ConsulException(
          Kind.CONNECTION_LOST, "the presence request ended at once: " + reason, null);
    }
  }

  void forgetLackOfSupport() {
    unsupported = false;
  }

  /// Closes the requests to all agents but this one.
  synchronized void closeExcept(String address) {
    requests.stream().filter(it -> !it.address.equals(address)).toList().forEach(this::cancel);
  }

  synchronized void close() {
    List.copyOf(requests).forEach(this::cancel);
  }

  private List<Request> at(String address) {
    return requests.stream().filter(request -> request.address.equals(address)).toList();
  }

  private void cancel(Request request) {
    requests.remove(request);
    request.response.cancel(true);
  }

  private final class Request {
    private final String address;
    private final long openedNanos = System.nanoTime();
    private final CountDownLatch answered = new CountDownLatch(1);
    private final CompletableFuture<HttpResponse<Void>> response;
    private volatile long heardNanos = openedNanos;
    private volatile long answeredNanos;
    private volatile boolean accepted;
    private volatile boolean late;

    Request(String address, Connections.Lease lease, HttpRequest put) {
      this.address = address;
      response = lease.send(put, this::receive);
      response.whenComplete((done, error) -> {
        if (!(error instanceof CancellationException)) {
          lease.failed(new ConsulException(Kind.CONNECTION_LOST, "the presence has ended", error));
        }
        lease.close();
        answered.countDown();
        if (!unsupported) {
          wake.run();
        }
      });
    }

    private HttpResponse.BodySubscriber<Void> receive(HttpResponse.ResponseInfo head) {
      answeredNanos = System.nanoTime();
      accepted = head.statusCode() == 200 && Agents.isStream(head.headers());
      unsupported = head.statusCode() == 200 && !accepted;
      answered.countDown();
      if (late) {
        wake.run(); // the agent has just applied a status that may be old
      }
      return BodySubscribers.ofByteArrayConsumer(data -> heardNanos = System.nanoTime());
    }

    /// Waits briefly, so that a later heartbeat does not overtake the status of this request.
    void awaitAnswer() {
      try {
        late = !answered.await(SETTLE_NANOS, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    boolean precedes(Request other) {
      return accepted && other.openedNanos - answeredNanos > 0;
    }

    boolean isSilent() {
      return System.nanoTime() - heardNanos > SILENCE_NANOS;
    }
  }
}
