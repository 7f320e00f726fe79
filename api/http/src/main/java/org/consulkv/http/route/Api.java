package org.consulkv.http.route;

import java.util.concurrent.Executor;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.Response;
import org.consulkv.ports.Clock;
import org.consulkv.routing.acl.Authenticator;
import org.consulkv.routing.retry.RetryableWrites;
import org.consulkv.routing.router.Router;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;

/// The parts of an agent that all requests use.
///
/// Threading: thread-safe.
///
/// @param target for a request that names no datacenter
/// @param mayBlock runs each task on a thread of its own
public record Api(
    ApiConfig config,
    Gateway gateway,
    Envelope.Target target,
    Router router,
    Forwarder forwarder,
    RetryableWrites retryableWrites,
    WriteOrder writeOrder,
    Authenticator access,
    BodyDecoder bodies,
    Clock clock,
    Executor mayBlock,
    boolean isServer,
    IntendedAgent intendedAgent) {

  /// A response with the headers that all endpoints share.
  ///
  /// @param settings of the agent that the client is connected to
  public Response reply(int status, ResponseSettings settings) {
    Response reply = Response.of(status).headerLines(config.commonHeaders().shared());
    return settings.translates() ? reply.headerLines(Headers.TRANSLATED) : reply;
  }

  /// The error response to a failed request.
  public Response failure(
      Route route,
      String method,
      ResponseSettings settings,
      Throwable problem,
      ApiErrors.Progress progress) {
    ApiException error = ApiErrors.asApi(problem);
    boolean isServerError =
        route.has(Route.Trait.UNKNOWN_TOKEN_IS_500) && error instanceof UnknownTokenException;
    Response reply = reply(isServerError ? 500 : ApiErrors.status(error.kind()), settings);
    ApiErrors.addHeaders(reply, error, progress);
    if (route.has(Route.Trait.ERRORS_CARRY_META)
        && error.kind() != ErrorKind.BAD_REQUEST
        && method.equals("GET")) {
      reply
          .index(1)
          .header(Headers.KNOWN_LEADER, "false")
          .header(Headers.LAST_CONTACT, 0)
          .headerLines(Headers.QUERY_BACKEND);
    }
    String message =
        error.getMessage() == null
            ? ""
            : Quoting.abbreviate(error.getMessage(), HttpLimits.MESSAGE_CHARS);
    return reply.plainText(message);
  }
}
