package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.consulkv.client.ConsulException.Kind;
import org.jspecify.annotations.Nullable;

/// Sends requests to the agent.
///
/// Threading: thread-safe.
final class Transport implements AutoCloseable {
  static final byte[] NO_BODY = {};

  private final String address;
  private final String token;
  private final String datacenter;
  private final Duration timeout;
  private final HttpClient http;
  private final boolean ownsHttp;
  private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  Transport(
      URI address, String token, String datacenter, Duration timeout, @Nullable HttpClient http) {
    this.address = address.toString().replaceFirst("/$", "");
    this.token = token;
    this.datacenter = datacenter;
    this.timeout = timeout;
    this.ownsHttp = http == null;
    this.http = http == null ? HttpClient.newHttpClient() : http;
  }

  /// A response with any status. The methods that read its body throw if it is an error.
  record Response(HttpResponse<byte[]> raw) {
    int status() {
      return raw.statusCode();
    }

    long index() {
      return raw.headers().firstValueAsLong("X-Consul-Index").orElse(0);
    }

    void requireOk() {
      if (status() / 100 != 2) {
        throw new ConsulException(status(), describe(raw.request()), new String(raw.body(), UTF_8));
      }
      if (raw.headers().firstValue("Content-Type").orElse("").startsWith("text/html")
          && !raw.request().method().equals("GET")) {
        throw new ConsulException(
            status(), describe(raw.request()), "a web page, such as the login page of a proxy");
      }
    }

    String text() {
      requireOk();
      return new String(raw.body(), UTF_8);
    }

    Json json() {
      requireOk();
      return Json.parse(raw.body());
    }

    /// Status 404 is an empty list only with an index: otherwise it comes from a proxy or a wrong
    /// address.
    <T> List<T> list(Function<Json, T> convert) {
      return status() == 404 && raw.headers().firstValue("X-Consul-Index").isPresent()
          ? List.of()
          : json().list(convert);
    }
  }

  Duration timeout() {
    return timeout;
  }

  Response get(String target) {
    return send("GET", target, NO_BODY);
  }

  Response put(String target, byte[] body) {
    return send("PUT", target, body);
  }

  Response send(String method, String target, byte[] body) {
    return send(method, target, body, timeout);
  }

  Response send(String method, String target, byte[] body, Duration limit) {
    return new Response(
        exchange(
            request(target).method(method, BodyPublishers.ofByteArray(body)).build(),
            BodyHandlers.ofByteArray(),
            limit));
  }

  /// Sends a blocking query. The agent adds up to a sixteenth to the wait.
  Response await(String target, long index, Duration wait) {
    return await(target, index, wait, wait.plus(wait.dividedBy(16)).plus(timeout));
  }

  Response await(String target, long index, Duration wait, Duration limit) {
    return send(
        "GET",
        withQuery(target, "index=" + Math.max(1, index) + "&wait=" + format(wait)),
        NO_BODY,
        limit);
  }

  /// Uses HTTP/1.1, also with the caller's own client: a request that times out then closes its
  /// connection. With HTTP/2, the retry would use the same connection, which may be dead.
  HttpRequest.Builder request(String target) {
    boolean local = datacenter.isEmpty() || target.startsWith("/v1/agent/");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
                URI.create(
                    address + (local ? target : withQuery(target, "dc=" + encode(datacenter)))))
            .version(HttpClient.Version.HTTP_1_1);
    return token.isEmpty() ? request : request.header("X-Consul-Token", token);
  }

  <T> HttpResponse<T> exchange(HttpRequest request, BodyHandler<T> handler, Duration limit) {
    requireOpen();
    if (Thread.currentThread().isInterrupted()) {
      throw ConsulException.interrupted(describe(request), new InterruptedException());
    }
    // The timeout of a request would not cover the body of its response.
    CompletableFuture<HttpResponse<T>> response = http.sendAsync(request, handler);
    Runnable cancel = () -> response.cancel(true);
    cancellations.add(cancel);
    try {
      requireOpen();
      return response.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw ConsulException.interrupted(describe(request), e);
    } catch (TimeoutException e) {
      throw new ConsulException(
          Kind.TIMEOUT, describe(request) + " timed out after " + format(limit), e);
    } catch (ExecutionException | CancellationException e) {
      requireOpen();
      Throwable cause = e.getCause();
      throw cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException
          ? new ConsulException(Kind.UNREACHABLE, "cannot connect to " + address, cause)
          : new ConsulException(
              Kind.CONNECTION_LOST, describe(request) + " failed: " + cause, cause);
    } finally {
      cancellations.remove(cancel);
      if (!response.isDone()) {
        response.cancel(true);
      }
    }
  }

  /// Consul ignores parameters that it does not know, so this asks first: consul-kv refuses the
  /// method of this request, Consul its path. The answer is not cached, because a migration can put
  /// Consul at the same address.
  void requireKvExtension(String feature) {
    Response probe = get("/v1/kv-renew/probe");
    if (probe.status() == 404 || probe.status() < 400) {
      throw ConsulException.unsupported(feature);
    }
    if (probe.status() != 405) {
      probe.requireOk();
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the client is closed");
    }
  }

  @Override
  public void close() {
    closed = true;
    cancellations.forEach(Runnable::run);
    // Before Java 21, only the garbage collector stops an HTTP client.
    if (ownsHttp && Runtime.version().feature() >= 21) {
      try {
        HttpClient.class.getMethod("shutdownNow").invoke(http);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot stop the HTTP client", e);
      }
    }
  }

  /// Without the query, which may contain secrets.
  static String describe(HttpRequest request) {
    return request.method() + " " + request.uri().getRawPath();
  }

  /// Encodes a part of a path or a query; slashes remain.
  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20").replace("%2F", "/");
  }

  /// Rounds up to milliseconds, because the API reads zero as "not set".
  static String format(Duration duration) {
    return duration.plusNanos(999_999).toMillis() + "ms";
  }

  static Duration requirePositive(String name, Duration value) {
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(name + " must be positive, not " + value);
    }
    return value;
  }

  static String requireText(String name, String value) {
    if (value.isEmpty()) {
      throw new IllegalArgumentException(name + " must not be empty");
    }
    return value;
  }

  private static String withQuery(String target, String parameters) {
    return target + (target.contains("?") ? "&" : "?") + parameters;
  }
}
