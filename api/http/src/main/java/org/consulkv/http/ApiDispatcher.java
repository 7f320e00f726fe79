package org.consulkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.net.SocketAddress;
import java.util.Optional;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.audit.AuditLog;
import org.consulkv.http.forward.RequestOrigin;
import org.consulkv.http.forward.ResponseSettings;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.listener.RequestHandlers;
import org.consulkv.http.listener.Response;
import org.consulkv.http.request.RequestPath;
import org.consulkv.http.ui.UiFiles;
import org.consulkv.node.acl.AccessControl;
import org.consulkv.node.limit.RequestLimiter;
import org.consulkv.server.acl.AclResolver;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.operation.OperationExecutor;

/// Finds the handler of a request: a route of the API, the web interface, or a redirect.
///
/// Threading: immutable, so thread-safe.
public final class ApiDispatcher implements RequestHandlers {
  private final ApiConfig config;
  private final LazyRoutes routes;
  private final RequestRouting routing;
  private final AccessControl access;
  private final AuditLog audit;
  private final RequestLimiter limiter;
  private final Optional<OperationExecutor> operations;
  private final AllowedNetworks writers;
  private final BrowserGuard browsers;
  private final UiFiles uiFiles;
  private final byte[] commonHeaders;

  public ApiDispatcher(
      ApiConfig config,
      LazyRoutes routes,
      RequestRouting routing,
      AccessControl access,
      AuditLog audit,
      RequestLimiter limiter,
      Optional<OperationExecutor> operations) {
    this.operations = operations;
    this.config = config;
    this.routes = routes;
    this.routing = routing;
    this.access = access;
    this.audit = audit;
    this.limiter = limiter;
    writers = new AllowedNetworks(config.http().allowWriteHttpFrom());
    browsers = new BrowserGuard(config);
    uiFiles = new UiFiles(config.ui(), config.datacenter(), access.isEnabled());
    String policy = "X-Consul-Default-Acl-Policy: " + config.defaultAclPolicy() + "\r\n";
    commonHeaders = policy.getBytes(ISO_8859_1);
  }

  public ApiConfig config() {
    return config;
  }

  public AccessControl access() {
    return access;
  }

  /// The executor of this server. Client agents forward the requests that need it.
  public OperationExecutor operations() {
    return operations.orElseThrow(() -> new IllegalStateException("a client agent has no state"));
  }

  public boolean isServer() {
    return operations.isPresent();
  }

  AuditLog audit() {
    return audit;
  }

  RequestLimiter limiter() {
    return limiter;
  }

  Routes routes() {
    return routes.complete();
  }

  RequestRouting routing() {
    return routing;
  }

  /// A response with the headers that all endpoints share.
  ///
  /// @param settings of the agent that the client is connected to
  public Response reply(int status, ResponseSettings settings) {
    Response reply = Response.of(status).headerLines(commonHeaders);
    return settings.translates() ? reply.headerLines(Headers.TRANSLATED) : reply;
  }

  /// The error response to a failed request.
  public Response failure(
      Route route, String method, ResponseSettings settings, Throwable problem) {
    ApiException error = ApiErrors.asApi(problem);
    boolean isServerError =
        route.has(Route.Trait.UNKNOWN_TOKEN_IS_500)
            && AclResolver.NOT_FOUND.equals(error.getMessage());
    Response reply = reply(isServerError ? 500 : ApiErrors.status(error.kind()), settings);
    if (route.has(Route.Trait.ERRORS_CARRY_META)
        && error.kind() != ErrorKind.BAD_REQUEST
        && method.equals("GET")) {
      reply
          .header(Headers.INDEX, 1)
          .header(Headers.KNOWN_LEADER, "false")
          .header(Headers.LAST_CONTACT, 0)
          .headerLines(Headers.QUERY_BACKEND);
    }
    String message =
        error.getMessage() == null
            ? ""
            : Quoting.abbreviate(error.getMessage(), HttpLimits.MESSAGE_CHARS);
    return reply.header(Response.CONTENT_TYPE, Response.PLAIN_TEXT).body(message.getBytes(UTF_8));
  }

  boolean blocks(String path) {
    for (String prefix : config.http().blockEndpoints()) {
      if (path.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public RequestHandler openOn(Channel channel, HttpRequest head) {
    Optional<String> refusal = browsers.refusal(head, channel);
    return refusal.isPresent()
        ? answer(Response.text(403, refusal.get()).outsideRoutes())
        : open(head, channel.remoteAddress());
  }

  @Override
  public RequestHandler open(HttpRequest head, SocketAddress client) {
    String target = head.uri();
    RequestPath path;
    try {
      path = RequestPath.of(target);
    } catch (RequestPath.Malformed e) {
      return answer(Response.text(400, "400 Bad Request").bare().close());
    }
    if (config.http().unprintableCharFilter() && path.hasUnprintable()) {
      return answer(Response.of(400).bare());
    }
    String method = head.method().name();
    if (!path.isClean()) {
      return redirect(method, path.cleaned(), target);
    }
    Route route = routes.find(path.text());
    if (route == null) {
      return routes().lacksSlash(path.text())
          ? redirect(method, new RequestPath(path.text() + "/"), target)
          : outside(method, path.text(), head.headers());
    }
    boolean mayWrite = !isWrite(method) || writers.contains(client);
    return new ApiCall(this, route, method, path, target, head.headers(), mayWrite, null);
  }

  /// Opens a request that another agent forwarded.
  ///
  /// @return empty if this API has no such route or method, or none for other agents
  public Optional<ApiCall> open(
      String method, String target, HttpHeaders headers, RequestOrigin origin) {
    try {
      RequestPath path = RequestPath.of(target);
      return Optional.ofNullable(routes.find(path.text()))
          .filter(route -> route.method(method) != null && !route.concernsOneAgent())
          .map(route -> new ApiCall(this, route, method, path, target, headers, true, origin));
    } catch (RequestPath.Malformed e) {
      return Optional.empty();
    }
  }

  static boolean isWrite(String method) {
    return method.equals("PUT")
        || method.equals("POST")
        || method.equals("DELETE")
        || method.equals("PATCH");
  }

  private RequestHandler outside(String method, String path, HttpHeaders headers) {
    String ui = config.ui().contentPath();
    if (config.ui().enabled() && ui.equals(path + "/")) {
      return redirect(method, new RequestPath(ui), "");
    }
    if (config.ui().enabled() && path.startsWith(ui) && !path.startsWith("/v1/")) {
      return uiFiles.open(method, path.substring(ui.length()), headers.get("If-None-Match", ""));
    }
    if (!path.equals("/")) {
      return answer(Response.of(404).outsideRoutes());
    }
    return config.ui().enabled()
        ? redirect(method, new RequestPath(ui), "")
        : answer(Response.text(200, "Consul Agent").outsideRoutes());
  }

  private static RequestHandler redirect(String method, RequestPath to, String target) {
    int question = target.indexOf('?');
    String location = to.encoded() + (question < 0 ? "" : target.substring(question));
    Response reply = Response.of(301).outsideRoutes().header(Headers.LOCATION, location);
    if (method.equals("GET") || method.equals("HEAD")) {
      String link = "<a href=\"" + escape(location) + "\">Moved Permanently</a>.\n\n";
      reply.header(Response.CONTENT_TYPE, "text/html; charset=utf-8").body(link.getBytes(UTF_8));
    }
    return answer(reply);
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&#34;")
        .replace("'", "&#39;");
  }

  private static RequestHandler answer(Response reply) {
    return new RequestHandler() {
      @Override
      public long bodyLimit() {
        return 0;
      }

      @Override
      public void handle(Exchange exchange) {
        exchange.send(reply);
      }
    };
  }
}
