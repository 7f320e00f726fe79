package org.consulkv.login.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.http.HttpClients;
import org.consulkv.base.pem.PemStores;
import org.consulkv.base.text.FormEncoding;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import tools.jackson.databind.JsonNode;

/// Asks the systems behind auth methods. Every request blocks, for a bounded time, and reads
/// answers of a bounded length. Callers limit the number of requests.
///
/// @param certificates PEM of the authorities to trust; empty for those of the machine
record JsonClient(String certificates) {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_REDIRECTS = 9;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  /// The clients that have requests in progress. Each has a platform thread, and logins need no
  /// token, so concurrent requests to one server share a client. Guarded by its own lock.
  private static final Map<Target, SharedClient> CLIENTS = new HashMap<>();

  private record Target(String scheme, String authority, String certificates)
      implements Comparable<Target> {
    @Override
    public int compareTo(Target other) {
      return OrderedKey.compare(this, other);
    }
  }

  private record SharedClient(HttpClient client, AtomicInteger requests) {}

  /// A response with a status other than success.
  static final class StatusException extends IOException {
    final int status;

    StatusException(URI uri, int status) {
      super(uri + " responded with status " + status);
      this.status = status;
    }
  }

  /// @throws IOException if there is no answer, or none with a status of success
  JsonNode get(String url, String bearer) throws IOException {
    return send(request(url, bearer).GET());
  }

  /// Gets a response with a status of success, in one of the accepted media types.
  HttpResponse<byte[]> get(String url, String bearer, String accept) throws IOException {
    return successful(exchange(request(url, bearer).setHeader("Accept", accept).build()));
  }

  /// Gets a key set or a discovery document. Only these requests follow redirects, because they
  /// carry no credentials. The JDK's client would keep the proxy of the first URL.
  ///
  /// @throws IOException if there is no answer, or none with a status of success
  JsonNode getPublic(URI first) throws IOException {
    URI url = first;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      HttpResponse<byte[]> response =
          exchange(
              request(url.toString(), "")
                  .setHeader("Accept", "application/json, application/jwk-set+json")
                  .build());
      Optional<String> location = response.headers().firstValue("Location");
      if (!REDIRECTS.contains(response.statusCode()) || location.isEmpty()) {
        return json(successful(response));
      }
      url = ProviderUrl.follow(url, location.get());
    }
    throw new IOException(first + " leads to more than " + MAX_REDIRECTS + " redirects");
  }

  /// @throws IOException if there is no answer, or none with a status of success
  JsonNode post(String url, String bearer, String json) throws IOException {
    return send(
        request(url, bearer)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(json)));
  }

  /// @param authorization value of the header `Authorization`; empty for none
  /// @throws IOException if there is no answer, or none with a status of success
  JsonNode postForm(String url, String authorization, Map<String, String> form) throws IOException {
    HttpRequest.Builder request =
        request(url, "")
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(BodyPublishers.ofString(FormEncoding.encode(form)));
    return send(authorization.isEmpty() ? request : request.header("Authorization", authorization));
  }

  /// Posts a request to AWS, which answers with XML.
  ///
  /// @throws IllegalArgumentException if a header is malformed
  /// @throws IOException if there is no answer, or none with a status of success
  String postForXml(String url, Map<String, String> headers, String body) throws IOException {
    HttpRequest.Builder request = request(url, "").setHeader("Accept", "text/xml");
    headers.forEach(request::setHeader);
    request.POST(BodyPublishers.ofString(body));
    return new String(successful(exchange(request.build())).body(), UTF_8);
  }

  private static HttpRequest.Builder request(String url, String bearer) throws IOException {
    try {
      HttpRequest.Builder request =
          HttpClients.request(ProviderUrl.parse(url))
              .timeout(TIMEOUT)
              .header("Accept", "application/json");
      return bearer.isEmpty() ? request : request.header("Authorization", "Bearer " + bearer);
    } catch (IllegalArgumentException e) {
      throw new IOException("malformed token for " + url, e);
    }
  }

  private JsonNode send(HttpRequest.Builder request) throws IOException {
    return json(successful(exchange(request.build())));
  }

  static JsonNode json(HttpResponse<byte[]> response) throws IOException {
    try {
      return JsonReader.read(response.body());
    } catch (JsonDecodeException e) {
      throw new IOException("the response of " + response.uri() + " is not JSON", e);
    }
  }

  private HttpResponse<byte[]> exchange(HttpRequest request) throws IOException {
    URI uri = request.uri();
    var target = new Target(uri.getScheme(), uri.getRawAuthority(), certificates);
    SharedClient shared = acquire(target, uri);
    try {
      return HttpClients.exchange(shared.client(), request, TIMEOUT, MAX_BYTES, uri.toString());
    } finally {
      release(target, shared);
    }
  }

  private static HttpResponse<byte[]> successful(HttpResponse<byte[]> response)
      throws StatusException {
    if (response.statusCode() / 100 != 2) {
      throw new StatusException(response.uri(), response.statusCode());
    }
    return response;
  }

  private SharedClient acquire(Target target, URI server) throws IOException {
    synchronized (CLIENTS) {
      SharedClient shared = CLIENTS.get(target);
      if (shared == null) {
        shared = new SharedClient(HttpClients.build(client(server)), new AtomicInteger());
        CLIENTS.put(target, shared);
      }
      shared.requests().incrementAndGet();
      return shared;
    }
  }

  private static void release(Target target, SharedClient shared) {
    synchronized (CLIENTS) {
      if (shared.requests().decrementAndGet() == 0) {
        CLIENTS.remove(target);
        shared.client().shutdownNow();
      }
    }
  }

  private HttpClient.Builder client(URI server) throws IOException {
    return HttpClients.client(server, authorities()).connectTimeout(CONNECT_TIMEOUT);
  }

  /// @throws IOException if the certificates are malformed
  List<Certificate> authorities() throws IOException {
    List<Certificate> authorities = PemStores.authorities(certificates.getBytes(UTF_8));
    if (authorities.isEmpty() && !certificates.isEmpty()) {
      throw new IOException("unusable CA certificate: no well-formed certificate in PEM format");
    }
    return authorities;
  }
}
