package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.net.SocketAddress;
import java.util.Optional;
import org.consulkv.http.keyvalue.kv.KeyValidation;
import org.consulkv.http.listener.ClientAddress;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.listener.RequestHandlers;
import org.consulkv.http.listener.Response;
import org.consulkv.http.request.RequestPath;
import org.consulkv.http.route.Api;
import org.consulkv.http.route.ApiConfig;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.RequestHead;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.http.security.audit.AccessLog;
import org.consulkv.http.security.audit.AuditLog;
import org.consulkv.http.ui.UiFiles;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Finds the handler of a request: a route of the API, the web interface, or a redirect.
///
/// Threading: thread-safe.
public final class ApiDispatcher implements RequestHandlers {
  private static final String UI_IS_OFF =
      "The web interface is off. To enable it, add ui_config { enabled = true } to the"
          + " configuration of this agent or -ui to its options, and restart it.\n";

  private final ApiConfig config;
  private final LazyRoutes routes;
  private final FirstWrites firstWrites = new FirstWrites();
  private final Api api;
  private final RequestIntake intake;
  private final AuditLog audit;
  private final AccessLog accessLog;

  private final AllowedNetworks writers;
  private final BrowserGuard browsers;
  private final UiFiles uiFiles;

  ApiDispatcher(
      Api api, LazyRoutes routes, RequestIntake intake, AuditLog audit, AccessLog accessLog) {
    this.accessLog = accessLog;
    this.api = api;

    this.routes = routes;
    this.intake = intake;
    this.audit = audit;

    config = api.config();
    writers = new AllowedNetworks(config.http().allowWriteHttpFrom());
    browsers = new BrowserGuard(config);
    uiFiles = new UiFiles(config.ui(), config.datacenter(), api.access().isEnabled());
  }

  Api api() {
    return api;
  }

  Routes routes() {
    return routes.complete();
  }

  @Override
  public RequestHandler openOn(Channel channel, HttpRequest head) {
    Optional<String> refusal = browsers.refusal(head, channel);
    return refusal.isPresent()
        ? answer(Response.text(403, refusal.get()).errorKind(ErrorKind.BLOCKED).outsideRoutes())
        : open(head, ClientAddress.of(channel), channel.eventLoop());
  }

  @Override
  public RequestHandler open(HttpRequest head, SocketAddress client) {
    return open(head, client, null);
  }

  /// @param loop null if the request has no connection
  private RequestHandler open(HttpRequest head, SocketAddress client, @Nullable EventLoop loop) {
    String target = head.uri();
    RequestPath path;
    try {
      path = RequestPath.of(target);
    } catch (RequestPath.Malformed e) {
      return answer(Response.text(400, "400 Bad Request").bare().close());
    }
    String method = head.method().name();
    FirstWrites.Place place = null;
    if (loop != null && routes.blocksFor(path.text()) && !method.equals("GET")) {
      place = firstWrites.enter();
      place.leaveIfIncomplete(loop);
    }
    Route route = routes.find(path.text());
    boolean isLiteral = route != null && route.takesLiterally(method, target);
    if (!isLiteral && config.http().unprintableCharFilter() && path.hasUnprintable()) {
      return answer(Response.of(400).bare());
    }
    if (config.http().validateKeys()) {
      Optional<String> error = KeyValidation.error(path.text());
      if (error.isPresent()) {
        return answer(Response.text(400, error.get()));
      }
    }
    if (!isLiteral && !path.isClean()) {
      return target.length() > HttpLimits.SMALL_REQUEST_BYTES
          ? answer(tooLongToRedirect())
          : redirect(method, path.cleaned(), target);
    }
    if (route == null) {
      return routes().lacksSlash(path.text())
          ? redirect(method, new RequestPath(path.text() + "/"), target)
          : outside(method, path.text(), head.headers());
    }
    // The query is parsed now, because a long head has its turn.
    var parsed = RequestHead.parse(api, route, method, path, target, head.headers(), null);
    boolean mayWrite = !parsed.isWrite() || writers.contains(client);
    return new RouteHandler(parsed, mayWrite, place, audit, intake);
  }

  @Override
  public void handshakeTimedOut() {
    RequestIntake.countUnreadRequest(api);
  }

  @Override
  public void finished(Exchange exchange, String method, String target, int status) {
    accessLog.finish(exchange, method, target, status);
  }

  /// Opens a request that another agent forwarded.
  ///
  /// @return empty if this API has no such route or method, or none for other agents
  Optional<RequestHandler> openForwarded(
      String method, String target, HttpHeaders headers, RequestOrigin origin) {
    try {
      RequestPath path = RequestPath.of(target);
      return Optional.ofNullable(routes.find(path.text()))
          .filter(route -> route.method(method) != null && !route.concernsOneAgent())
          .map(route -> RequestHead.parse(api, route, method, path, target, headers, origin))
          .map(head -> new RouteHandler(head, true, null, audit, intake));
    } catch (RequestPath.Malformed e) {
      return Optional.empty();
    }
  }

  private RequestHandler outside(String method, String path, HttpHeaders headers) {
    String ui = config.ui().contentPath();
    if (config.ui().enabled() && ui.equals(path + "/")) {
      return redirect(method, new RequestPath(ui), "");
    }
    if (config.ui().enabled() && path.startsWith(ui) && !path.startsWith("/v1/")) {
      return uiFiles.open(method, path.substring(ui.length()), headers.get("If-None-Match", ""));
    }
    if (!config.ui().enabled()
        && (path + "/").startsWith(ui)
        && !path.startsWith("/v1/")
        && !path.equals("/")) {
      return answer(Response.text(404, UI_IS_OFF).errorKind(ErrorKind.DISABLED).outsideRoutes());
    }
    if (!path.equals("/")) {
      return answer(
          ExcludedEndpoints.response(path).orElseGet(() -> Response.of(404).outsideRoutes()));
    }
    return config.ui().enabled()
        ? redirect(method, new RequestPath(ui), "")
        : answer(Response.text(200, "Consul Agent").outsideRoutes());
  }

  private static RequestHandler redirect(String method, RequestPath to, String target) {
    if (target.length() > HttpLimits.SMALL_REQUEST_BYTES) {
      return answer(tooLongToRedirect());
    }
    int question = target.indexOf('?');
    String location = to.encoded() + (question < 0 ? "" : target.substring(question));
    Response reply = Response.of(301).outsideRoutes().header(Headers.LOCATION, location);
    if (method.equals("GET") || method.equals("HEAD")) {
      String link = "<a href=\"" + escape(location) + "\">Moved Permanently</a>.\n\n";
      reply.header(Response.CONTENT_TYPE, "text/html; charset=utf-8").body(link.getBytes(UTF_8));
    }
    return answer(reply);
  }

  /// A redirect needs no token, and repeats the target twice, with escapes.
  private static Response tooLongToRedirect() {
    String reason =
        "414 URI Too Long: a target of more than "
            + HttpLimits.SMALL_REQUEST_BYTES
            + " bytes is not redirected";
    return Response.text(414, reason).outsideRoutes();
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
