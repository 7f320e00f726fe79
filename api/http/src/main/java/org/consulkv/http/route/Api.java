package org.consulkv.http.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.concurrent.Executor;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.Response;
import org.consulkv.ports.Clock;
import org.consulkv.routing.acl.Authenticator;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;

/// The parts of an agent that all requests use.
///
/// Threading: immutable, so thread-safe.
public final class Api {
  private final ApiConfig config;
  private final Gateway gateway;
  private final Envelope.Target target;
  private final Forwarder forwarder;
  private final Authenticator access;
  private final BodyDecoder bodies;
  final WriteOrder writeOrder = new WriteOrder();

  private final Clock clock;
  private final Executor mayBlock;
  private final boolean isServer;
  private final IntendedAgent intendedAgent;
  private final byte[] commonHeaders;

  public Api(
      ApiConfig config,
      Gateway gateway,
      Forwarder forwarder,
      Authenticator access,
      BodyDecoder bodies,
      Clock clock,
      Executor mayBlock,
      boolean isServer,
      IntendedAgent intendedAgent) {
    this.intendedAgent = intendedAgent;
    this.clock = clock;
    this.mayBlock = mayBlock;
    this.config = config;
    this.gateway = gateway;
    this.forwarder = forwarder;
    target = new Envelope.Target("", forwarder::knows, false);
    this.access = access;
    this.bodies = bodies;

    this.isServer = isServer;
    String policy = "X-Consul-Default-Acl-Policy: " + config.defaultAclPolicy() + "\r\n";
    commonHeaders = policy.getBytes(ISO_8859_1);
  }

  public ApiConfig config() {
    return config;
  }

  /// For a request that names no datacenter.
  Envelope.Target target() {
    return target;
  }

  public Gateway gateway() {
    return gateway;
  }

  public Forwarder forwarder() {
    return forwarder;
  }

  public Authenticator access() {
    return access;
  }

  BodyDecoder bodies() {
    return bodies;
  }

  public Clock clock() {
    return clock;
  }

  /// Runs each task on a thread of its own.
  public Executor mayBlock() {
    return mayBlock;
  }

  public IntendedAgent intendedAgent() {
    return intendedAgent;
  }

  public boolean isServer() {
    return isServer;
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
