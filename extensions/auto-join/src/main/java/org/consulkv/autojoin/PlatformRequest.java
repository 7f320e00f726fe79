package org.consulkv.autojoin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.http.HttpClients;
import org.consulkv.base.pem.PemStores;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import tools.jackson.databind.JsonNode;

/// A request to the API of a platform, bounded in time and in the length of the answer.
record PlatformRequest(String method, URI uri, Map<String, String> headers, String body) {
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final int MAX_BYTES = 16 << 20;
  private static final int MAX_JSON_VALUES = 1 << 20;

  /// The code of an error of AWS, or the message of one of Kubernetes. Messages of AWS may repeat
  /// the request with its session token.
  private static final Pattern REASON =
      Pattern.compile(
          "<Code>([\\w.]{1,80})<|\"__type\" ?: ?\"([\\w.#]{1,120})\""
              + "|\"Failure\",\\s*\"message\": ?\"((?:[^\"\\\\]|\\\\.){1,400})");

  static PlatformRequest get(String url, Map<String, String> headers) throws IOException {
    return new PlatformRequest("GET", uri(url), headers, "");
  }

  static URI uri(String url) throws IOException {
    try {
      URI uri = new URI(url);
      if (uri.getHost() == null) {
        throw new IOException("invalid URL: expected http://HOST or https://HOST");
      }
      return uri;
    } catch (URISyntaxException e) {
      throw new IOException("invalid URL: " + e.getReason(), e);
    }
  }

  /// @param origin for the error if there are none
  static List<Certificate> certificates(String pem, Path origin) throws IOException {
    List<Certificate> found = PemStores.authorities(pem.getBytes(UTF_8));
    if (found.isEmpty()) {
      throw new IOException(origin + ": expected a certificate in PEM format");
    }
    return found;
  }

  static JsonNode json(String text) throws IOException {
    try {
      return JsonReader.read(text.getBytes(UTF_8), MAX_JSON_VALUES);
    } catch (JsonDecodeException e) {
      throw new IOException("the response is not JSON", e);
    }
  }

  /// Returns the body of the answer. Blocks.
  ///
  /// @throws IOException if there is no answer with a status of success
  String send(HttpClient.Builder settings) throws IOException {
    return exchange(settings, build(true), TIMEOUT);
  }

  /// Like [#send], but without the credentials of the proxy that the environment names.
  String sendWithoutProxyVariables(HttpClient.Builder settings, Duration timeout)
      throws IOException {
    return exchange(settings, build(false), timeout);
  }

  private String exchange(HttpClient.Builder settings, HttpRequest request, Duration timeout)
      throws IOException {
    String target = uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
    HttpResponse<byte[]> response =
        HttpClients.exchange(
            settings.version(HttpClient.Version.HTTP_1_1), request, timeout, MAX_BYTES, target);
    String answer = new String(response.body(), UTF_8);
    if (response.statusCode() / 100 != 2) {
      throw new IOException(
          target + " responded with status " + response.statusCode() + reason(answer));
    }
    return answer;
  }

  private HttpRequest build(boolean proxyVariables) throws IOException {
    try {
      HttpRequest.Builder request =
          proxyVariables ? HttpClients.request(uri) : HttpRequest.newBuilder(uri);
      request.method(method, BodyPublishers.ofString(body));
      headers.forEach(request::header);
      return request.build();
    } catch (IllegalArgumentException e) {
      throw new IOException("invalid URL, or invalid characters in credentials", e);
    }
  }

  private static String reason(String body) {
    Matcher reason = REASON.matcher(body);
    if (reason.find()) {
      for (int group = 1; group <= reason.groupCount(); group++) {
        if (reason.group(group) != null) {
          return ": " + reason.group(group).replace("\\\"", "\"");
        }
      }
    }
    return "";
  }

  @Override
  public String toString() {
    return method + " " + uri.getHost();
  }
}
