package org.consulkv.cli.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consulkv.cli.client.ConnectionReuse.Established;
import org.consulkv.net.Ascii;
import org.consulkv.net.HttpProxy;
import org.consulkv.net.ProxySettings;
import org.consulkv.net.UserInfo;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.socket.AgentAddress;
import org.consulkv.protocol.socket.Connection;
import org.consulkv.protocol.socket.Dialer;
import org.consulkv.protocol.socket.NetError;
import org.consulkv.protocol.socket.ResponseReader;
import org.consulkv.protocol.socket.Route;
import org.consulkv.protocol.socket.TlsLayer;
import org.jspecify.annotations.Nullable;

/// Sends one request over sockets. An attempt opens a new connection, unless it can [reuse
/// one][ConnectionReuse]. If the agent closes that, only a repeatable request is sent again.
///
/// Threading: confined to one thread.
final class Exchange {
  private static final int MAX_REDIRECTS = 10;
  private static final int FORBIDDEN = 403;

  private static final int MISDIRECTED = 421;

  /// With seven agents behind a random balancer, all of them miss once in five million times.
  private static final int MAX_CONNECTIONS_FOR_AGENT = 100;

  private static final Duration REFUSAL_WAIT = Duration.ofMinutes(1);

  /// Commands read these before their query, so they do not count as results.
  private static final List<String> PREPARATIONS =
      List.of("/v1/agent/self", "/v1/agent/services", Client.PROBE);

  private static final String EMPTY_OR_JSON = "(?s)\\s*|true\\s?|false|null\\s?|[\\[{\"].*";

  private final Client client;
  private final Request request;
  private final Map<String, List<String>> headers;

  /// The token of the last attempt.
  private String secret = "";

  private boolean isRedirected;

  Exchange(Client client, Request request) {
    this.client = client;
    this.request = request;
    headers = new LinkedHashMap<>(request.headers());
  }

  /// Sends the request, follows redirects, and reads the status and headers of the response.
  /// Accepts any status, but no page that a proxy sends in place of the agent's response.
  ///
  /// Another host receives neither the token nor the password. A request of a command that a rate
  /// limit or an overload has refused is [repeated][Request#waitingAtMost]: it had no effect, even
  /// if it is a write. So is one whose token was refused, if the token file has another one by
  /// then.
  Response send() {
    Response response = sendWhileRefused();
    if (response.status() == FORBIDDEN && !client.token().equals(secret)) {
      response.close();
      return follow();
    }
    return response;
  }

  private Response sendWhileRefused() {
    Refusals refusals = client.usage().refusals();
    try {
      return refusals == null
          ? follow()
          : refusals.send(
              request,
              this::follow,
              Objects.requireNonNullElse(
                  request.refusalWait(), Objects.requireNonNullElse(client.timeout, REFUSAL_WAIT)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClientError(describe() + ": interrupted");
    }
  }

  /// Sends the request once, and follows redirects.
  private Response follow() {
    secret = client.token();
    Redirect at = new Redirect(client.target, client.target.prefix() + request.pathAndQuery());
    for (int redirects = 0; redirects < MAX_REDIRECTS; redirects++) {
      isRedirected = redirects > 0;
      Response response = sendToIntended(at);
      int status = response.status();
      if (!Redirect.isRedirect(status) || response.header("Location").isEmpty()) {
        recordUse(response);
        return verified(response, at);
      }
      Redirect next;
      try {
        next = at.resolve(response.header("Location"));
      } catch (ClientError e) {
        throw failure(response, e.text());
      }
      if (!mayRepeat(status, at, next)) {
        if (next.server().equals(at.server()) && next.location().contains("/v1/")) {
          return response; // the agent's redirect from a//b to a/b; a write must not go there
        }
        throw failure(
            response, "refusing to follow the redirect (status " + status + ") to " + next);
      }
      response.close();
      at = next;
    }
    throw new ClientError(describe() + ": stopped after " + MAX_REDIRECTS + " redirects");
  }

  /// A write keeps its method and body, because a GET in its place would only seem to succeed. It
  /// follows 301 and 302 only to the same endpoint elsewhere, as from HTTP to HTTPS.
  private boolean mayRepeat(int status, Redirect from, Redirect to) {
    // Other bodies have tokens, gossip keys, private keys, or the passwords of checks.
    boolean isData = request.path().matches("/v1/(kv|txn|session|event)(/.*)?");
    boolean mayHoldSecret =
        request.path().startsWith("/v1/acl/") || (request.body() != null && !isData);
    if (client.isForAgent
        && (request.upload() != null
            || (mayHoldSecret && !client.target.isSameHost(to.server())))) {
      return false;
    }
    return request.method().equals("GET")
        || status >= 307
        || (status != 303 && !to.equals(from) && to.location().endsWith(request.pathAndQuery()));
  }

  private Response verified(Response response, Redirect from) {
    if (!client.isForAgent) {
      return response;
    }
    Response agents = fromAgent(response);
    if (agents == null) {
      throw failure(
          response,
          "the response of "
              + from
              + " (status "
              + response.status()
              + ") is not from an agent; check the address, and whether a proxy asks for a login");
    }
    // Without the token, lists would silently lack what the anonymous token may not read.
    if (!secret.isEmpty()
        && !client.target.isSameHost(from.server())
        && (response.status() == 403
            || response.header("X-Consul-Default-Acl-Policy").equals("deny"))) {
      throw failure(
          response,
          "redirected to "
              + from
              + ", which needs a token; tokens are not sent to another host, so use that address");
    }
    return agents;
  }

  /// Returns null if the response claims success, or that something is missing, but cannot come
  /// from an agent. It is then a web page, or a success of a write with a body that is not JSON.
  private @Nullable Response fromAgent(Response response) {
    if (response.status() / 100 != 2 && response.status() != 404) {
      return response;
    }
    for (String line : response.headerLines()) {
      if (Ascii.startsWith(line, "X-Consul-")) {
        return response;
      }
    }
    String type = Ascii.lower(response.header("Content-Type"));
    if (type.contains("html")) {
      return null;
    } else if (request.method().equals("GET")
        || response.status() == 404
        || type.contains("json")) {
      return response;
    }
    try {
      byte[] start = response.body().readNBytes("false".length());
      return new String(start, StandardCharsets.ISO_8859_1).matches(EMPTY_OR_JSON)
          ? response.withBody(
              new SequenceInputStream(new ByteArrayInputStream(start), response.body()),
              response.source())
          : null;
    } catch (IOException e) {
      response.close();
      throw Response.readError(e);
    }
  }

  private ClientError failure(Response response, String reason) {
    response.close();
    return new ClientError(describe() + ": " + reason);
  }

  /// Connects again while a load balancer chooses other agents than the named one.
  private Response sendToIntended(Redirect to) {
    Response response = sendTo(to);
    int limit = client.node == null || client.node.isEmpty() ? 1 : MAX_CONNECTIONS_FOR_AGENT;
    for (int tried = 1; tried < limit && response.status() == MISDIRECTED; tried++) {
      response.close();
      response = sendTo(to);
    }
    return response;
  }

  private Response sendTo(Redirect to) {
    AgentAddress server = to.server();
    boolean named = !client.config.tlsServerName().isEmpty() && client.target.isSameHost(server);
    BlockingQuery blocking = request.blocking();
    Duration timeout =
        client.timeout == null || blocking == null
            ? client.timeout
            : client.timeout.plus(blocking.longest());
    try {
      HttpProxy proxy =
          server.unix()
              ? null
              : new ProxySettings(client.config.environment())
                  .select(server.tls(), server.hostPort())
                  .orElse(null);
      Established idle = isToOwnAgent() ? client.reuse.take(request, timeout) : null;
      if (idle != null) {
        try {
          return sendOn(idle, to, proxy);
        } catch (IOException e) {
          if (!request.isRepeatable() || !NetworkFault.isClosed(e)) {
            throw e;
          }
          // A server may close a connection after any response, so this is no failure yet.
        }
      }
      String name = named ? client.config.tlsServerName() : server.host();
      var route = new Route(server, name, proxy);
      // Loading TLS is slow, and the agent's handshake timeout starts with the connection.
      TlsLayer tls = route.needsTls() ? client.reuse.tls(client.config) : null;
      Connection opened = new Dialer().open(route, tls, timeout);
      return sendOn(client.reuse.adopt(opened), to, proxy);
    } catch (IOException e) {
      NetError error = NetError.of(e, server);
      String message = describe() + ": " + error.text();
      throw client.failed(
          ClientError.ofNetwork(message, request.path(), error.fault(), error.text()));
    }
  }

  private boolean isToOwnAgent() {
    return client.isForAgent && !isRedirected;
  }

  private boolean keepsConnection() {
    return isToOwnAgent() && client.reuse.keepsConnectionOf(request);
  }

  /// Passes the connection on to the response or to a later request, or closes it.
  private Response sendOn(Established established, Redirect to, @Nullable HttpProxy proxy)
      throws IOException {
    AgentAddress server = to.server();
    Connection connection = established.connection();
    try {
      if (client.isForAgent && request.path().startsWith("/v1/agent/")) {
        describeWay(connection.tcpSocket(), server, proxy != null);
      }
      ResponseReader head = connection.send(request, to.location(), headersFor(server));
      // After an error, a load balancer may find a better agent for the next connection.
      if ((head.status() != 200 && head.status() != 404) || !head.isComplete()) {
        return head.streaming();
      }
      Response response = head.whole();
      if (keepsConnection() && head.allowsAnother()) {
        client.reuse.offer(established);
      } else {
        connection.close();
      }
      return response;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  private void describeWay(@Nullable Socket socket, AgentAddress server, boolean isProxied) {
    if (socket != null) {
      headers.put("X-Consul-Connection", List.of(ConnectionEnds.of(socket, server, isProxied)));
    }
    if (client.node != null) {
      String unnamed = socket == null ? "unix" : "direct";
      headers.put(
          "X-Consul-Agent",
          List.of(client.node.isEmpty() ? unnamed : "node=" + PercentEncoding.query(client.node)));
    }
  }

  private void recordUse(Response response) {
    List<String> params = request.params();
    client.usage().add(params, response);
    if (!request.method().equals("GET")) {
      client.usage().addWrite();
    } else if (!PREPARATIONS.contains(request.path())) {
      client.usage().addRead(response);
      if (response.status() == 404 && (params.contains("recurse=") || params.contains("keys="))) {
        response.recordEmpty();
      }
    }
  }

  /// `Get "http://127.0.0.1:8500/v1/kv/foo"`.
  private String describe() {
    return request.method().charAt(0)
        + Ascii.lower(request.method().substring(1))
        + " \""
        + client.target.scheme()
        + "://"
        + client.target.authority()
        + client.target.prefix()
        + request.pathAndQuery()
        + "\"";
  }

  /// Another host than the target receives no credentials, and its own name.
  private List<String> headersFor(AgentAddress server) {
    boolean isTarget = client.target.isSameHost(server);
    Map<String, List<String>> all = new LinkedHashMap<>();
    all.put("Host", List.of(server.hostHeader()));
    all.put("User-Agent", List.of("consul-kv"));
    if (!keepsConnection()) {
      all.put("Connection", List.of("close"));
    }
    if (isTarget) {
      putCredentials(all);
    }
    for (Map.Entry<String, List<String>> header : headers.entrySet()) {
      if (isTarget || !header.getKey().matches("(?i)Host|Authorization|Cookie2?|X-Consul-Token")) {
        all.put(header.getKey(), header.getValue());
      }
    }
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, List<String>> header : all.entrySet()) {
      for (String value : header.getValue()) {
        lines.add(header.getKey() + ": " + value);
      }
    }
    return lines;
  }

  private void putCredentials(Map<String, List<String>> all) {
    if (!secret.isEmpty()) {
      all.put("X-Consul-Token", List.of(secret));
    }
    if (!client.target.userInfo().isEmpty()) {
      all.put("Authorization", List.of(UserInfo.basicAuthorization(client.target.userInfo())));
    } else if (!client.config.basicAuth().isEmpty()) {
      byte[] password = client.config.basicAuth().getBytes(StandardCharsets.UTF_8);
      all.put("Authorization", List.of("Basic " + Base64.getEncoder().encodeToString(password)));
    }
  }
}
