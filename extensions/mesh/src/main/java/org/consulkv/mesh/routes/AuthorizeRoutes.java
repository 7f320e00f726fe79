package org.consulkv.mesh.routes;

import static org.consulkv.mesh.routes.ConnectRequests.guarded;
import static org.consulkv.server.format.json.JsonTypes.FLAG;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.ApiConfig;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.mesh.intention.ConnectionDecision;
import org.consulkv.mesh.intention.IntentionBody;
import org.consulkv.mesh.intention.IntentionReads;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.json.JsonType;

/// The two endpoints that decide whether one service may connect to another.
public record AuthorizeRoutes(ReadHandler reading) {
  private static final Pattern SERVICE_PATH =
      Pattern.compile("(?:/ap/default)?/ns/default/dc/[^/]+/svc/([^/]+)");

  private static final JsonType<Boolean> ALLOWED = FLAG.inside("Allowed");

  public void addTo(Routes routes) {
    routes
        .at("/v1/connect/intentions/check")
        .on("GET", RouteGuard.LEFT_TO_OPERATION, guarded(this::check))
        .describe(
            "checkIntention",
            "Check whether one service may connect to another",
            ApiType.INTENTION_DECISION)
        .takes(
            Parameter.STALE,
            Parameter.CONSISTENT,
            Parameter.SOURCE,
            Parameter.DESTINATION,
            Parameter.SOURCE_TYPE)
        .documentsPermission("service:read");
    routes
        .at("/v1/agent/connect/authorize")
        .on(
            "POST",
            RouteGuard.of("service:write", _ -> Permission.NONE),
            guarded(request ->
                request.decode(
                    ConnectRequests.UNDECODABLE,
                    AuthorizeRoutes::connection,
                    connection -> authorize(request, connection))))
        .describe("authorizeConnection", "Authorize a connection", ApiType.CONNECTION_DECISION)
        .documentsBody(ApiType.CONNECTION_REQUEST)
        .answeredBy(Placement.HEALTHY_SERVER)
        .with(Route.Trait.CACHED_AND_REFRESHED);
  }

  private void check(ApiRequest request) {
    String source = ConnectRequests.source(request);
    String destination = ConnectRequests.destination(request);
    IntentionBody.requireSourceType(request.query().value(Parameter.SOURCE_TYPE).orElse("consul"));
    var check = new IntentionReads.Check(source, destination, byDefault(request));
    reading.read(
        request,
        reading.options(request),
        check,
        (allowed, _) -> request.json(json -> ALLOWED.write(json, allowed)));
  }

  /// The body names the service, so the route's guard cannot check the permission. A denial still
  /// precedes the errors about the body's content.
  private void authorize(ApiRequest request, ConnectionRequest connection) {
    String target = connection.target();
    request.caller().require(Permission.of(Resource.SERVICE, Access.WRITE, target));
    if (target.isEmpty()) {
      throw ApiRequest.badRequest("Bad request: Target service must be specified");
    }
    String source = service(connection.clientCertUri());
    var authorize = new IntentionReads.Authorize(source, target, byDefault(request));
    reading.read(
        request,
        reading.alwaysCached(request, target),
        authorize,
        (decision, options) -> {
          request
              .responder()
              .json(
                  reading.cacheHeaders(request.reply(200), options),
                  json -> ConnectionDecision.JSON.write(json, decision));
        });
  }

  /// Whether connections without an intention are allowed.
  public static boolean allowsByDefault(ApiRequest request) {
    return byDefault(request).allowed();
  }

  private static ConnectionDecision byDefault(ApiRequest request) {
    ApiConfig config = request.api().config();
    return ConnectionDecision.byDefault(
        config.connect().defaultIntentionPolicy(),
        request.api().access().isEnabled(),
        config.defaultAclPolicy());
  }

  /// The service in a SPIFFE id. The caller has verified the certificate, and so its trust domain.
  private static String service(String id) {
    String problem = "Bad request: ClientCertURI not a valid Connect identifier";
    try {
      URI uri = new URI(id);
      Matcher path = SERVICE_PATH.matcher(uri.isOpaque() ? "" : uri.getPath());
      if (!"spiffe".equals(uri.getScheme()) || !path.matches()) {
        throw ApiRequest.badRequest(problem);
      }
      return path.group(1);
    } catch (URISyntaxException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, problem, e);
    }
  }

  private static ConnectionRequest connection(byte[] body) throws JsonDecodeException {
    JsonObject fields = JsonObject.of(JsonReader.read(body));
    return new ConnectionRequest(fields.text("Target"), fields.text("ClientCertURI"));
  }

  private record ConnectionRequest(String target, String clientCertUri) {}
}
