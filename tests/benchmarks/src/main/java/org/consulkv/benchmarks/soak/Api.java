package org.consulkv.benchmarks.soak;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.consulkv.base.pem.PemStores;

/// The HTTP API of one agent, called with one token.
///
/// @param base the scheme, host and port
record Api(HttpClient http, String base, String token) {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// A response with a status that the caller did not expect.
  static final class StatusException extends IOException {
    private static final long serialVersionUID = 1;

    StatusException(HttpResponse<String> response) {
      super(response.request().uri() + ": " + response.statusCode() + " " + response.body());
    }
  }

  static HttpClient newClient(Path caFile) throws IOException, GeneralSecurityException {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, PemStores.trust(caFile.toString(), "").getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(tls).executor(Runnable::run).build();
  }

  static Api plain(HttpClient http, Agent agent) {
    return new Api(http, "http://127.0.0.1:" + agent.ports().http(), Agent.ROOT_TOKEN);
  }

  static Api secure(HttpClient http, Agent server) {
    return new Api(http, "https://127.0.0.1:" + server.ports().https(), Agent.ROOT_TOKEN);
  }

  Api as(String secret) {
    return new Api(http, base, secret);
  }

  String get(String path) throws IOException {
    return send("GET", path, "", 200);
  }

  /// @param body in which single quotes stand for double ones
  String put(String path, String body) throws IOException {
    return send("PUT", path, body, 200);
  }

  /// @param body in which single quotes stand for double ones
  /// @throws StatusException if the response has another status
  String send(String method, String path, String body, int status) throws IOException {
    HttpRequest request =
        request(path)
            .method(method, BodyPublishers.ofString(body.replace('\'', '"')))
            .timeout(TIMEOUT)
            .build();
    try {
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      if (response.statusCode() != status) {
        throw new StatusException(response);
      }
      return response.body();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException(path).initCause(e);
    }
  }

  /// Starts a blocking query or a stream. Cancelling the result drops the connection, or with
  /// HTTP/2 resets the stream.
  Future<HttpResponse<Void>> watch(String path, boolean stream) {
    String accepted = stream ? "application/x-ndjson" : "application/json";
    return http.sendAsync(
        request(path).header("Accept", accepted).build(), BodyHandlers.discarding());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(base + "/v1/" + path))
        .version(base.startsWith("https") ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1)
        .header("X-Consul-Token", token);
  }

  /// The value of the first text field with this name.
  static String field(String json, String name) throws IOException {
    Matcher matcher = Pattern.compile('"' + name + "\": ?\"([^\"]*)\"").matcher(json);
    if (!matcher.find()) {
      throw new IOException("no field " + name + " in " + json);
    }
    return matcher.group(1);
  }
}
