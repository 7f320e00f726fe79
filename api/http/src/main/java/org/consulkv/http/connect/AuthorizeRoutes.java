package org.consulkv.http.connect;

import static org.consulkv.http.connect.ConnectRequests.guarded;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.text.Ascii;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.intention.Intention;
import org.consulkv.server.intention.IntentionQueries;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.state.radix.WatchSet;

/// The two endpoints that decide whether one service may connect to another.
public final class AuthorizeRoutes {
  private static final Pattern SERVICE_PATH =
      Pattern.compile("(?:/ap/default)?/ns/default/dc/[^/]+/svc/([^/]+)");

  private final ReadHandler reading;
  private final RequestRouting routing;

  public AuthorizeRoutes(ReadHandler reading, RequestRouting routing) {
    this.reading = reading;
    this.routing = routing;
  }

  private record Decision(boolean allowed, String reason) {}

  public void addTo(Routes routes) {
    routes
        .at("/v1/connect/intentions/check")
        .on(
            "GET",
            Guard.on(Resource.SERVICE, Access.READ, ConnectRequests::destination),
            guarded(routing, this::check));
    routes
        .at("/v1/agent/connect/authorize")
        .on(
            "POST",
            Guard.on(Resource.SERVICE, Access.WRITE, call -> field(call, "Target")),
            guarded(routing, this::authorize))
        .answeredBy(Route.Scope.SERVER)
        .with(Route.Trait.CACHED_AND_REFRESHED);
  }

  private void check(ApiCall call) {
    String source = ConnectRequests.source(call);
    String destination = ConnectRequests.destination(call);
    String type = call.query().value("source-type").orElse("consul");
    ConnectRequests.require(type.equals("consul"), "unsupported SourceType: " + Quoting.go(type));
    reading.afterBarrier(
        call,
        reading.options(call),
        () -> {
          Decision decision = decide(call, source, destination);
          call.json(json -> {
            json.writeStartObject();
            json.writeBooleanField("Allowed", decision.allowed());
            json.writeEndObject();
          });
        });
  }

  private void authorize(ApiCall call) {
    String target = field(call, "Target");
    if (target.isEmpty()) {
      throw ApiCall.badRequest("Bad request: Target service must be specified");
    }
    String source = service(field(call, "ClientCertURI"));
    call.require(Resource.INTENTION, Access.READ, target);
    reading.afterBarrier(
        call,
        reading.alwaysCached(call, target),
        options -> {
          Decision decision = decide(call, source, target);
          call.json(
              reading.cacheHeaders(call.reply(200), options),
              json -> {
                json.writeStartObject();
                json.writeBooleanField("Authorized", decision.allowed());
                json.writeStringField("Reason", decision.reason());
                json.writeEndObject();
              });
        });
  }

  private Decision decide(ApiCall call, String source, String destination) {
    return IntentionQueries.deciding(reading.snapshot(), WatchSet.NONE, source, destination)
        .map(intention -> new Decision(intention.allowsConnection(), reason(intention)))
        .orElseGet(() -> byDefault(call));
  }

  /// Whether connections without an intention are allowed.
  public static boolean allowsByDefault(ApiCall call) {
    return byDefault(call).allowed();
  }

  private static Decision byDefault(ApiCall call) {
    String policy = call.api().config().connect().defaultIntentionPolicy();
    if (!policy.isEmpty()) {
      return new Decision(policy.equals("allow"), "Default intention policy");
    }
    return call.api().access().isEnabled()
        ? new Decision(
            call.api().config().defaultAclPolicy().equals("allow"),
            "Default behavior configured by ACLs")
        : new Decision(true, "ACLs disabled, access is allowed by default");
  }

  private static String reason(Intention intention) {
    int permissions = intention.fields().objects("Permissions").size();
    return String.format(
        Locale.ROOT,
        "Matched %s intention: default/%s => default/%s (Precedence: %d, %s)",
        permissions == 0 ? "L4" : "L7",
        intention.source(),
        intention.destination(),
        intention.precedence(),
        permissions == 0
            ? "Action: " + Ascii.upper(intention.action())
            : "Permissions: " + permissions);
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
    try {
      return JsonObject.of(JsonReader.read(call.body())).text(name);
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest(ConnectRequests.UNDECODABLE + e.getMessage());
    }
  }
}
