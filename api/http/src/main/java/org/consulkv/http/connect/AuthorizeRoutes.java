package org.consulkv.http.connect;

import static org.consulkv.http.connect.ConnectRequests.guarded;
import static org.consulkv.server.format.json.JsonTypes.FLAG;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.ApiCall;
import org.consulkv.http.route.ApiConfig;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.mesh.intention.Decision;
import org.consulkv.server.mesh.intention.IntentionReads;

/// The two endpoints that decide whether one service may connect to another.
public final class AuthorizeRoutes {
  private static final Pattern SERVICE_PATH =
      Pattern.compile("(?:/ap/default)?/ns/default/dc/[^/]+/svc/([^/]+)");

  private static final JsonType<Boolean> ALLOWED = FLAG.inside("Allowed");

  private final ReadHandler reading;

  public AuthorizeRoutes(ReadHandler reading) {
    this.reading = reading;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/connect/intentions/check")
        .on("GET", Guard.byOperation("service:read"), guarded(this::check));
    routes
        .at("/v1/agent/connect/authorize")
        .on(
            "POST",
            Guard.on(Resource.SERVICE, Access.WRITE, call -> field(call, "Target")),
            guarded(this::authorize))
        .answeredBy(Route.Scope.SERVER)
        .with(Route.Trait.CACHED_AND_REFRESHED);
  }

  private void check(ApiCall call) {
    String source = ConnectRequests.source(call);
    String destination = ConnectRequests.destination(call);
    String type = call.query().value("source-type").orElse("consul");
    ConnectRequests.require(type.equals("consul"), "unsupported SourceType: " + Quoting.go(type));
    var check = new IntentionReads.Check(source, destination, byDefault(call));
    authorizeEarly(call, check);
    reading.afterBarrier(
        call,
        reading.options(call),
        () -> {
          boolean allowed = call.api().operations().read(call.caller(), check).value();
          call.json(json -> ALLOWED.write(json, allowed));
        });
  }

  private void authorize(ApiCall call) {
    String target = field(call, "Target");
    if (target.isEmpty()) {
      throw ApiCall.badRequest("Bad request: Target service must be specified");
    }
    String source = service(field(call, "ClientCertURI"));
    var authorize = new IntentionReads.Authorize(source, target, byDefault(call));
    authorizeEarly(call, authorize);
    reading.afterBarrier(
        call,
        reading.alwaysCached(call, target),
        options -> {
          Decision decision = call.api().operations().read(call.caller(), authorize).value();
          call.json(
              reading.cacheHeaders(call.reply(200), options),
              json -> Decision.JSON.write(json, decision));
        });
  }

  /// Denies before the barrier, so that the request is repeated with a refreshed token.
  private static void authorizeEarly(ApiCall call, Read<?> read) {
    var _ = call.api().operations().prepare(call.caller(), read);
  }

  /// Whether connections without an intention are allowed.
  public static boolean allowsByDefault(ApiCall call) {
    return byDefault(call).allowed();
  }

  private static Decision byDefault(ApiCall call) {
    ApiConfig config = call.api().config();
    return Decision.byDefault(
        config.connect().defaultIntentionPolicy(),
        call.api().access().isEnabled(),
        config.defaultAclPolicy());
  }

  /// The service in a SPIFFE id. The caller has verified the certificate, and so its trust domain.
  private static String service(String id) {
    String problem = "Bad request: ClientCertURI not a valid Connect identifier";
    try {
      URI uri = new URI(id);
      Matcher path = SERVICE_PATH.matcher(uri.isOpaque() ? "" : uri.getPath());
      if (!"spiffe".equals(uri.getScheme()) || !path.matches()) {
        throw ApiCall.badRequest(problem);
      }
      return path.group(1);
    } catch (URISyntaxException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, problem, e);
    }
  }

  private static String field(ApiCall call, String name) {
    return call.decode(
        ConnectRequests.UNDECODABLE, bytes -> JsonObject.of(JsonReader.read(bytes)).text(name));
  }
}
