package org.consulkv.faults.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/// An HTTP client of one node that never retries a write.
///
/// Threading: thread-safe. Calls block, so tests with many callers use virtual threads.
public final class Client implements AutoCloseable {

  private final Supplier<String> base;
  private final Supplier<String> token;
  private final HttpClient http;

  /// @param base as `http://127.0.0.1:8500`
  public Client(String base) {
    this(base, "");
  }

  /// @param token empty for none
  public Client(String base, String token) {
    this(() -> base, () -> token);
  }

  /// For HTTPS, without a token.
  public Client(String base, SSLContext trust) {
    this(() -> base, () -> "", http().sslContext(trust).build());
  }

  /// For a node whose address may change: `base` is read for every request.
  Client(Supplier<String> base, Supplier<String> token) {
    this(base, token, http().build());
  }

  private Client(Supplier<String> base, Supplier<String> token, HttpClient http) {
    this.token = token;
    this.base = base;
    this.http = http;
  }

  private static HttpClient.Builder http() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(5))
        .executor(Runnable::run); // saves several thread switches per request
  }

  /// Returns a client with another token, which is read for every request. Both share their
  /// connections, so closing one closes the other.
  public Client withToken(Supplier<String> other) {
    return new Client(base, other, http);
  }

  /// @param path including its query, as `/v1/kv/a?raw`
  public Answer get(String path) {
    return get(path, TimeLimits.RESPONSE);
  }

  public Answer get(String path, Duration timeout) {
    return send(request(path, timeout).GET().build());
  }

  public Answer put(String path, String body) {
    return put(path, body, TimeLimits.RESPONSE);
  }

  public Answer put(String path, String body, Duration timeout) {
    return send(request(path, timeout).PUT(BodyPublishers.ofString(body, UTF_8)).build());
  }

  public Answer post(String path, String body) {
    return send(
        request(path, TimeLimits.RESPONSE).POST(BodyPublishers.ofString(body, UTF_8)).build());
  }

  public Answer delete(String path) {
    return send(request(path, TimeLimits.RESPONSE).DELETE().build());
  }

  /// Opens a stream with one event on each line.
  ///
  /// @throws IOException also if the status is not 200
  public InputStream stream(String path) throws IOException, InterruptedException {
    HttpRequest request =
        request(path, TimeLimits.RESPONSE).header("Accept", "application/x-ndjson").build();
    HttpResponse<InputStream> response = http.send(request, BodyHandlers.ofInputStream());
    if (response.statusCode() != 200) {
      response.body().close();
      throw new IOException("status " + response.statusCode());
    }
    return response.body();
  }

  /// Escapes a segment of a path.
  public static String escape(String part) {
    return URLEncoder.encode(part, UTF_8).replace("+", "%20");
  }

  @Override
  public void close() {
    http.shutdownNow();
  }

  private HttpRequest.Builder request(String path, Duration timeout) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(base.get() + path)).timeout(timeout);
    return token.get().isEmpty() ? request : request.header("X-Consul-Token", token.get());
  }

  private Answer send(HttpRequest request) {
    try {
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString(UTF_8));
      long index =
          Long.parseUnsignedLong(response.headers().firstValue("X-Consul-Index").orElse("0"));
      return new Answer.Reply(
          response.statusCode(),
          index,
          response.body(),
          response.headers().firstValue("Age").isPresent());
    } catch (ConnectException | HttpConnectTimeoutException e) {
      return new Answer.NotSent(e.toString());
    } catch (IOException e) {
      return new Answer.Unknown(e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Answer.Unknown(e.toString());
    }
  }
}
