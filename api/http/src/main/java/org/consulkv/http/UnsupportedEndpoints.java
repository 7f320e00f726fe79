package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.listener.Response;

/// Endpoints of Consul that this release does not implement. They are routes, so that Consul's
/// methods are allowed, and return status 501 to callers that have the documented permission.
final class UnsupportedEndpoints {
  /// Not Implemented. Clients treat it as an error and do not retry.
  private static final int STATUS = 501;

  private UnsupportedEndpoints() {}

  static void addTo(Routes routes, RequestRouting routing) {
    routes
        .at("/v1/internal/federation-states")
        .on("GET", Guard.OPERATOR_READ, call -> answer(call, routing))
        .answeredBy(Route.Scope.AGENT)
        .with(Route.Trait.ERRORS_CARRY_META);
  }

  private static void answer(ApiCall call, RequestRouting routing) {
    routing.require(call);
    String message = call.route().path() + " is not implemented in this release";
    call.send(
        call.reply(STATUS)
            .header(Response.CONTENT_TYPE, Response.PLAIN_TEXT)
            .body(message.getBytes(UTF_8)));
  }
}
