package org.consulkv.cli.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.consulkv.base.http.HttpProxy;
import org.consulkv.base.http.ProxySettings;
import org.consulkv.base.http.UserInfo;
import org.consulkv.base.text.Ascii;
import org.consulkv.cli.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// An HTTP request. Sending it again opens a new connection.
///
/// Threading: confined to one thread.
public final class Request {
  private static final int COPY_BYTES = 64 * 1024;
  private static final int MAX_REDIRECTS = 10;
  private static final int FORBIDDEN = 403;

  private static final int MISDIRECTED = 421;

  /// With seven agents behind a random balancer, all of them miss once in five million times.
  private static final int MAX_CONNECTIONS_FOR_AGENT = 100;

  private static final long REFUSAL_WAIT_SECONDS = 60;

  /// Commands read these before their query, so they do not count as results.
  private static final List<String> PREPARATIONS = List.of("/v1/agent/self", "/v1/agent/services");

  private final ClientConfig config;
  private final AgentAddress target;
  private final @Nullable Duration timeout;
  private final Client.Usage usage;
  private final String method;
  private final String path;
  private final List<String> params = new ArrayList<>(4);
  private final Map<String, List<String>> headers = new LinkedHashMap<>();
  private byte @Nullable [] body;
  private @Nullable Supplier<InputStream> stream;

  /// The token of the last attempt.
  private String secret = "";

  private long streamBytes;
  private boolean toAgent = true;
  private @Nullable String node;
  private Duration refusalWait;

  Request(
      ClientConfig config,
      AgentAddress target,
      @Nullable Duration timeout,
      Client.Usage usage,
      String method,
      String path) {
    this.config = config;
    this.target = target;
    this.timeout = timeout;
    this.refusalWait = timeout != null ? timeout : Duration.ofSeconds(REFUSAL_WAIT_SECONDS);
    this.usage = usage;
    this.method = method;
    this.path = path;
    paramIfGiven("dc", config.datacenter());
    paramIfGiven("ns", config.namespace());
    paramIfGiven("partition", config.partition());
  }

  /// Adds a query parameter. Parameters are sent in the order of their names.
  public Request param(String name, String value) {
    String pair = PercentEncoding.query(name) + "=" + PercentEncoding.query(value);
    int at = params.size();
    while (at > 0 && params.get(at - 1).compareTo(pair) > 0) {
      at--;
    }
    params.add(at, pair);
    return this;
  }

  /// Adds a query parameter if the condition holds.
  public void paramIf(boolean condition, String name, String value) {
    if (condition) {
      Request _ = param(name, value);
    }
  }

  /// Adds a query parameter unless its value is empty.
  public void paramIfGiven(String name, String value) {
    paramIf(!value.isEmpty(), name, value);
  }

  public Request header(String name, String value) {
    headers.put(name, List.of(value));
    return this;
  }

  /// Sets a header of the user, in place of an earlier one and of the one that this class would
  /// send. Its name is sent in the usual case. Has no effect without values, or on the headers that
  /// frame the body.
  public Request configuredHeader(String name, List<String> values) {
    String usual = inUsualCase(name);
    if (!values.isEmpty()
        && !usual.equals("Content-Length")
        && !usual.equals("Transfer-Encoding")) {
      headers.put(usual, usual.equals("Host") ? List.of(values.getFirst()) : List.copyOf(values));
    }
    return this;
  }

  /// `content-TYPE` becomes `Content-Type`.
  private static String inUsualCase(String name) {
    char[] letters = Ascii.lower(name).toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (i == 0 || letters[i - 1] == '-') {
        letters[i] = Character.toUpperCase(letters[i]);
      }
    }
    return new String(letters);
  }

  public Request body(byte[] bytes) {
    body = bytes;
    return this;
  }

  /// Sets the body to a value that [JsonWriter] accepts.
  public Request jsonBody(Object json) {
    return body(JsonWriter.compact(json).getBytes(StandardCharsets.UTF_8));
  }

  /// Sets a body that is read while it is sent, and again if the request is repeated.
  public Request body(Supplier<InputStream> bytes, long length) {
    stream = bytes;
    streamBytes = length;
    return this;
  }

  /// See [Client#forOneAgent].
  Request forAgent(@Nullable String name) {
    node = name;
    return this;
  }

  /// Declares that the server is not an agent, so that a web page is a valid response.
  public Request toOtherServer() {
    toAgent = false;
    return this;
  }

  /// Sets how long [Refusals] are waited out. The default is the client's timeout, or else a
  /// minute.
  public Request waitingAtMost(Duration limit) {
    refusalWait = limit;
    return this;
  }

  /// Sends the request, follows redirects, and reads the status and headers of the response.
  /// Accepts any status, but no page that a proxy sends in place of the agent's response.
  ///
  /// Another host receives neither the token nor the password. A request of a command that a rate
  /// limit or an overload has refused is [repeated][#waitingAtMost]: it had no effect, even if it
  /// is a write. So is one whose token was refused, if the token file has another one by then.
  public Response send() {
    Response response = sendWhileRefused();
    if (response.status() == FORBIDDEN && hasOutdatedToken()) {
      response.close();
      return follow();
    }
    return response;
  }

  /// Whether the token file has changed since this request was sent.
  public boolean hasOutdatedToken() {
    return !config.token().secret().equals(secret);
  }

  private Response sendWhileRefused() {
    Refusals refusals = usage.refusals();
    try {
      return refusals == null ? follow() : refusals.send(this, refusalWait);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClientError(describe() + ": interrupted");
    }
  }

  String path() {
    return path;
  }

  /// Sends the request once, and follows redirects.
  Response follow() {
    secret = config.token().secret();
    Redirect at = new Redirect(target, target.prefix() + pathAndQuery());
    for (int redirects = 0; redirects < MAX_REDIRECTS; redirects++) {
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
    boolean isData = path.matches("/v1/(kv|txn|session|event)(/.*)?");
    boolean mayHoldSecret = path.startsWith("/v1/acl/") || (body != null && !isData);
    if (toAgent && (stream != null || (mayHoldSecret && !target.isSameHost(to.server())))) {
      return false;
    }
    return method.equals("GET")
        || status >= 307
        || (status != 303 && !to.equals(from) && to.location().endsWith(pathAndQuery()));
  }

  private Response verified(Response response, Redirect from) {
    if (!toAgent) {
      return response;
    }
    if (response.isForeign(!method.equals("GET"))) {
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
        && !target.isSameHost(from.server())
        && (response.status() == 403
            || response.header("X-Consul-Default-Acl-Policy").equals("deny"))) {
      throw failure(
          response,
          "redirected to "
              + from
              + ", which needs a token; tokens are not sent to another host, so use that address");
    }
    return response;
  }

  private ClientError failure(Response response, String reason) {
    response.close();
    return new ClientError(describe() + ": " + reason);
  }

  /// Connects again while a load balancer chooses other agents than the named one.
  private Response sendToIntended(Redirect to) {
    Response response = sendTo(to);
    int limit = node == null || node.isEmpty() ? 1 : MAX_CONNECTIONS_FOR_AGENT;
    for (int tried = 1; tried < limit && response.status() == MISDIRECTED; tried++) {
      response.close();
      response = sendTo(to);
    }
    return response;
  }

  private Response sendTo(Redirect to) {
    AgentAddress server = to.server();
    boolean named = !config.tlsServerName().isEmpty() && target.isSameHost(server);
    Connection connection = null;
    try {
      HttpProxy proxy =
          server.unix()
              ? null
              : new ProxySettings(config.environment())
                  .select(server.tls(), server.hostPort())
                  .orElse(null);
      connection =
          Connection.open(
              config, server, named ? config.tlsServerName() : server.host(), proxy, timeout);
      if (toAgent && path.startsWith("/v1/agent/")) {
        describeWay(connection.tcpSocket(), server, proxy != null);
      }
      write(to, proxy != null && proxy.forwards(server.tls()) ? proxy : null, connection);
      return Response.read(connection, this);
    } catch (IOException e) {
      close(connection);
      NetError error = NetError.of(e, server);
      throw failed(
          RequestFailure.NO_RESPONSE,
          FailureKind.NO_RESPONSE,
          error.fault(),
          error.text(),
          describe() + ": " + error.text(),
          Duration.ZERO);
    }
  }

  private void describeWay(@Nullable Socket socket, AgentAddress server, boolean isProxied) {
    if (socket != null) {
      headers.put("X-Consul-Connection", List.of(ConnectionEnds.of(socket, server, isProxied)));
    }
    if (node != null) {
      String unnamed = socket == null ? "unix" : "direct";
      headers.put(
          "X-Consul-Agent",
          List.of(node.isEmpty() ? unnamed : "node=" + PercentEncoding.query(node)));
    }
  }

  ClientError failed(
      int status,
      FailureKind kind,
      NetworkFault fault,
      String reason,
      String message,
      Duration retryAfter) {
    String address = target.unix() ? target.host() : target.hostPort().toString();
    return usage.failed(
        new RequestFailure(address, target.tls(), path, status, kind, fault, reason, message),
        retryAfter);
  }

  private void recordUse(Response response) {
    usage.add(params, response);
    if (!method.equals("GET")) {
      usage.addWrite();
    } else if (!PREPARATIONS.contains(path)) {
      usage.addRead(response);
      if (response.status() == 404 && (params.contains("recurse=") || params.contains("keys="))) {
        recordEmpty(response);
      }
    }
  }

  /// Records that the response has no results.
  void recordEmpty(Response response) {
    if (secret.isEmpty() && response.header("X-Consul-Default-Acl-Policy").equals("deny")) {
      usage.addAnonymousEmptyRead();
    }
  }

  /// Sends the request. Throws [ClientError] unless the status is 200.
  public Response sendOk() {
    Response response = send();
    response.expect(200);
    return response;
  }

  /// `Get "http://127.0.0.1:8500/v1/kv/foo"`.
  private String describe() {
    return method.charAt(0)
        + lowerCase(method.substring(1))
        + " \""
        + target.scheme()
        + "://"
        + target.authority()
        + target.prefix()
        + pathAndQuery()
        + "\"";
  }

  private static String lowerCase(String word) {
    StringBuilder lower = new StringBuilder(word.length());
    for (int i = 0; i < word.length(); i++) {
      lower.append((char) (word.charAt(i) | 0x20));
    }
    return lower.toString();
  }

  String pathAndQuery() {
    return params.isEmpty() ? path : path + "?" + String.join("&", params);
  }

  /// @param forwarder the proxy that reads and forwards the request; null for none, or a tunnel
  private void write(Redirect to, @Nullable HttpProxy forwarder, Connection connection)
      throws IOException {
    AgentAddress server = to.server();
    StringBuilder head = new StringBuilder(256);
    head.append(method).append(forwarder == null ? " " : " http://" + server.authority());
    head.append(to.location()).append(" HTTP/1.1\r\n");
    for (Map.Entry<String, List<String>> header : headersFor(server).entrySet()) {
      for (String value : header.getValue()) {
        head.append(header.getKey()).append(": ").append(value).append("\r\n");
      }
    }
    if (forwarder != null) {
      head.append(forwarder.authorizationLine());
    }
    if (stream != null || body != null || !method.equals("GET")) {
      long length = stream != null ? streamBytes : body == null ? 0 : body.length;
      head.append("Content-Length: ").append(length).append("\r\n");
    }
    head.append("\r\n");
    byte[] headBytes = head.toString().getBytes(StandardCharsets.UTF_8);
    if (body != null && body.length < COPY_BYTES) {
      byte[] both = new byte[headBytes.length + body.length];
      System.arraycopy(headBytes, 0, both, 0, headBytes.length);
      System.arraycopy(body, 0, both, headBytes.length, body.length);
      connection.out().write(both);
      return;
    }
    connection.out().write(headBytes);
    if (stream != null) {
      writeBody(stream.get(), connection);
    } else if (body != null) {
      writeBody(new ByteArrayInputStream(body), connection);
    }
  }

  /// Another host than the target receives no credentials, and its own name.
  private Map<String, List<String>> headersFor(AgentAddress server) {
    boolean isTarget = target.isSameHost(server);
    Map<String, List<String>> all = new LinkedHashMap<>();
    all.put("Host", List.of(server.unix() ? "localhost" : server.authority()));
    all.put("User-Agent", List.of("consul-kv"));
    all.put("Connection", List.of("close"));
    if (isTarget) {
      putCredentials(all);
    }
    for (Map.Entry<String, List<String>> header : headers.entrySet()) {
      if (isTarget || !header.getKey().matches("(?i)Host|Authorization|Cookie2?|X-Consul-Token")) {
        all.put(header.getKey(), header.getValue());
      }
    }
    return all;
  }

  private void putCredentials(Map<String, List<String>> all) {
    if (!secret.isEmpty()) {
      all.put("X-Consul-Token", List.of(secret));
    }
    if (!target.userInfo().isEmpty()) {
      all.put("Authorization", List.of(UserInfo.basicAuthorization(target.userInfo())));
    } else if (!config.basicAuth().isEmpty()) {
      all.put("Authorization", List.of("Basic " + base64(config.basicAuth())));
    }
  }

  /// The agent may refuse a large body and close the connection before it has read everything. Its
  /// response is still valid.
  private static void writeBody(InputStream source, Connection connection) throws IOException {
    byte[] part = new byte[COPY_BYTES];
    int length = source.read(part);
    while (length >= 0 && connection.send(part, length)) {
      length = source.read(part);
    }
  }

  private static String base64(String text) {
    return java.util.Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static void close(@Nullable Connection connection) {
    if (connection != null) {
      connection.close();
    }
  }
}
