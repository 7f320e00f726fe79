package org.consulkv.watch;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.SecretUrls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.watch.Watcher.WatchHandler;
import org.jspecify.annotations.Nullable;

/// Sends each change to a URL: the value as JSON in the body, and the index in the header
/// X-Consul-Index. If a request fails, an error is logged and the watch continues.
///
/// Threading: confined to one thread.
public final class HttpHandler implements WatchHandler {
  /// Begins each error, as in Consul.
  public static final String LOG_PREFIX = "[ERR] consul.watch: ";

  /// Statuses that reject the body, so that sending it again would only delay later events.
  private static final List<Integer> REJECTED = List.of(400, 413, 422);

  private final Supplier<Request> requests;
  private final Map<String, List<String>> headers;
  private final Duration timeout;
  private final Watcher.ErrorOutput errors;
  private @Nullable Answer answer;

  /// Set by the thread of a request.
  private volatile boolean wasDisconnected;

  /// @param requests creates a request to the URL
  /// @param headers replace those with the same name that would be sent otherwise
  /// @param timeout the time limit for a request
  public HttpHandler(
      Supplier<Request> requests,
      Map<String, List<String>> headers,
      Duration timeout,
      Watcher.ErrorOutput errors) {
    this.requests = requests;
    this.headers = HashTables.copyOf(headers);
    this.timeout = timeout;
    this.errors = errors;
  }

  @Override
  public boolean handle(String cursor, WatchResult result) {
    Request request =
        requests
            .get()
            .header("Content-Type", "application/json")
            .header("X-Consul-Index", cursor)
            .body(result::open, result.length());
    headers.forEach(request::configuredHeader);
    AtomicReference<@Nullable Answer> received = new AtomicReference<>();
    wasDisconnected = false;
    Thread sender = Thread.startVirtualThread(() -> send(request, received));
    try {
      if (!sender.join(timeout)) {
        sender.interrupt();
        errors.print(LOG_PREFIX + "handler timed out after " + timeout);
      }
    } catch (InterruptedException e) {
      sender.interrupt();
      Thread.currentThread().interrupt();
      return false;
    }
    answer = received.get();
    return true;
  }

  @Override
  public boolean hasFailed() {
    return answer == null || !answer.isAccepted();
  }

  @Override
  public Optional<Duration> retryAfter() {
    if (answer == null) {
      return Optional.of(Duration.ZERO);
    }
    return answer.isAccepted() || REJECTED.contains(answer.status())
        ? Optional.empty()
        : Optional.of(answer.retryAfter());
  }

  /// The response to the last call; null if there was none.
  public @Nullable Answer answer() {
    return answer;
  }

  /// Whether the receiver has closed the connection of the last call without a response.
  boolean wasDisconnected() {
    return wasDisconnected;
  }

  private void send(Request request, AtomicReference<@Nullable Answer> received) {
    try (Response response = request.send()) {
      // The status counts even if the body never ends.
      received.set(new Answer(response.status(), "", Duration.ZERO));
      Answer whole = Answer.read(response, request.transport().clock().now());
      received.set(whole);
      if (!whole.isAccepted()) {
        errors.print(LOG_PREFIX + "handler returned " + whole.describe());
      }
    } catch (ClientError e) {
      wasDisconnected = e.fault() == NetworkFault.CLOSED;
      errors.print(LOG_PREFIX + "handler failed: " + SecretUrls.redact(e.text()));
    }
  }
}
