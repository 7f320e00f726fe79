package org.consulkv.http.route;

import io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.Response;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.request.RequestPath;
import org.consulkv.http.route.ApiErrors.Progress;
import org.consulkv.http.schema.Parameter;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.routing.retry.Routable;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.Admission;
import org.consulkv.server.engine.gateway.Admitted;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Priority;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.gateway.Routed;
import org.consulkv.server.engine.log.NoOutcomeException;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplayedException;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonType;
import org.jspecify.annotations.Nullable;

/// One request to a route of the API: its parameters, the caller's permissions, and the methods
/// that send the response.
///
/// Threading: the connection's event loop, except the methods that send.
public final class ApiRequest implements Admission {
  private static final int SHORT_JSON_BYTES = 256;

  private final Api api;
  private final Route route;
  private final String methodName;
  private final Route.@Nullable Method method;
  private final RequestPath path;
  private String target;
  private boolean waitIsOverridden;

  private final @Nullable RequestOrigin origin;
  private QueryString query = QueryString.EMPTY;
  private boolean isQueryParsed;
  private QueryString.@Nullable Malformed malformed;
  private final HttpHeaders headers;
  private @Nullable Exchange exchange;
  private long startNanos;
  private List<String> ignoredParameters = List.of();
  private boolean agentless;
  private String warning = "";
  private volatile boolean hasChanged;

  private volatile boolean isAnswered;
  private final Arrival arrival = new Arrival(this);

  /// Null until the request is passed to the gateway.
  private @Nullable Envelope envelope;

  private boolean usesToken;
  private @Nullable Priority priority;

  /// As of the last authentication; null before the first.
  private @Nullable Caller caller;

  /// Null until a pass through the gateway has failed.
  private Forwarder.@Nullable Retries retries;

  /// Whether the present pass only asks what has become of an earlier attempt.
  private volatile boolean isInquiry;

  /// Whether its last operation has had the outcome of that attempt.
  private volatile boolean isReplayed;

  /// The last admission; null before the first.
  private @Nullable Admitted admitted;

  /// The client's request if this call is one of the reads that its stream consists of.
  private @Nullable ApiRequest streamRequest;

  /// @param target path and query as the client sent them
  /// @param origin the agent and client that the request came from; null unless another agent
  ///   forwarded it
  public ApiRequest(
      Api api,
      Route route,
      String methodName,
      RequestPath path,
      String target,
      HttpHeaders headers,
      @Nullable RequestOrigin origin) {
    this.api = api;
    this.route = route;
    this.methodName = methodName;
    this.path = path;
    this.target = target;
    this.headers = headers;

    this.origin = origin;
    method = route.method(methodName);
  }

  /// The largest request body in bytes.
  public long bodyLimit() {
    return method == null ? HttpLimits.SMALL_REQUEST_BYTES : method.bodyLimit();
  }

  /// Whether the body is read while the request is answered.
  public boolean streamsBody() {
    return method != null && route.has(Route.Trait.STREAMS_BODY) && methodName.equals("PUT");
  }

  /// Starts the request, whose response goes to this exchange.
  public void begin(Exchange its) {
    exchange = its;
    startNanos = api.clock().nanos();
  }

  /// Parses the parameters once, and returns the error if they are malformed.
  public QueryString.@Nullable Malformed parseQuery() {
    if (!isQueryParsed) {
      isQueryParsed = true;
      try {
        query = QueryString.of(target);
      } catch (QueryString.Malformed e) {
        malformed = e;
      }
    }
    return malformed;
  }

  /// Executes one read for this request, such as a poll of its stream. The read is routed and
  /// authorized like any other, but is not admitted, audited or measured again.
  ///
  /// @param readTarget the same path, with the parameters of the read
  public void readFor(String readTarget, Exchange receiver) {
    ApiRequest read = new ApiRequest(api, route, methodName, path, readTarget, headers, origin);
    read.streamRequest = this;
    read.begin(receiver);
    try {
      read.query = QueryString.of(readTarget);
      read.isQueryParsed = true;
      read.admit(read.enclose(true, Charge.exempt(), null));
    } catch (QueryString.Malformed e) {
      read.sendError(e);
    }
  }

  /// Passes the request to the gateway, which forwards it or calls its endpoint.
  public void serve() {
    if (isWrite() && (route.has(Route.Trait.ORDERED) || route.has(Route.Trait.PRESENCE))) {
      arrival.measureDelay(); // a reset closes the socket as soon as this request has been read
    }
    arrival.inTurn(this::serveNow);
  }

  private void serveNow() {
    if (route.beginsRetryableWrite(this)) {
      follow(api.forwarder().beginWrite(), attempt -> admit(enclose(true, charge(), attempt)));
    } else if (route.has(Route.Trait.PRESENCE) && origin == null) {
      // Another agent could not find that out.
      follow(detectAbandonment(), _ -> admit(enclose(true, charge(), null)));
    } else {
      admit(enclose(true, charge(), exchange().attempt()));
    }
  }

  private void admit(Envelope next) {
    envelope = next;
    isInquiry = next.attempt() != null && next.attempt().isInquiry();
    isReplayed = false;
    api.gateway().admit(next, this);
  }

  /// Finds out the [#delay], and whether this agent's client has left by now. Completes on the
  /// event loop. A request that has waited in a frozen agent is read before the end of its
  /// connection. So the event loop first polls its sockets again, as it does before a task that
  /// another task has scheduled.
  public CompletableFuture<Boolean> detectAbandonment() {
    return arrival.detectAbandonment();
  }

  /// The last result of [#detectAbandonment]; false without one.
  public boolean isAbandoned() {
    return arrival.isAbandoned;
  }

  /// How long the request had waited in this agent at the last [#detectAbandonment]; zero unless
  /// its client may have given up.
  public Duration delay() {
    return arrival.delay;
  }

  /// Whether the request is abandoned or has a delay, so that its client may have sent a newer one.
  public boolean isLate() {
    return isAbandoned() || delay().isPositive();
  }

  /// As [Routable#runHere]. Any thread.
  public void serveAgain(@Nullable WriteAttempt attempt, boolean readsHere) {
    exchange()
        .loop()
        .execute(() -> {
          Envelope again = enclose(true, envelope().records().charge(), attempt);
          admit(readsHere ? again.with(again.target().readingHere()) : again);
        });
  }

  /// How long the client, or the agent that has sent the request, waits for it.
  public Deadline deadline() {
    return Deadline.after(
        exchange().timeLeft(),
        startNanos,
        () -> exchange().hasClientGivenUp(api.clock().nanos() - startNanos));
  }

  /// Passes the request to the gateway, for a step that needs no token and must run on this agent.
  ///
  /// @param counts whether the limit of requests applies
  public void serveHere(boolean counts, Runnable step) {
    api.gateway()
        .admit(
            enclose(false, counts ? charge() : Charge.exempt(), null),
            admission(Placement.AGENT, step, this::fail));
  }

  /// Checks the permissions again, for responses that are sent later or stay open.
  ///
  /// @param permitted runs if the request is still permitted
  /// @param denied receives the error otherwise
  public void authorizeAgain(Runnable permitted, Consumer<Throwable> denied) {
    api.gateway()
        .admit(enclose(true, Charge.exempt(), null), admission(Placement.AGENT, permitted, denied));
  }

  /// Admits the request again with its token, which its route has ignored so far.
  public void authenticate(Runnable step) {
    api.gateway().admit(envelope().ignoringToken(false), admission(placement(), step, this::fail));
  }

  /// Runs a step after work on another thread, with the token and the leader of that time.
  void continueAfter(CompletableFuture<?> work, Runnable step) {
    api.gateway().admitAfter(work, admitted(), admission(placement(), step, this::fail));
  }

  private Admission admission(Placement placement, Runnable step, Consumer<Throwable> refused) {
    return Admission.of(
        placement,
        result -> {
          adopt(result);
          step.run();
        },
        this::redirected,
        refused);
  }

  private void adopt(Admitted result) {
    admitted = result;
    envelope = result.envelope();
    caller = result.caller();
  }

  private Envelope enclose(boolean guarded, Charge charge, @Nullable WriteAttempt attempt) {
    boolean isEnabled = api.access().isEnabled();
    usesToken = guarded && isEnabled && guard().kind() != Guard.Kind.OPEN;
    boolean checksToken = usesToken && !ViewedRequests.includes(this);
    CallerId address = RequestOrigin.addressOf(this);
    envelope =
        new Envelope(
            new Envelope.Credentials(
                effectiveToken(),
                address,
                isEnabled && !checksToken ? Caller.unauthenticated(audit()).from(address) : null,
                checksToken ? this::passGuard : _ -> {}),
            origin == null ? Envelope.Sender.CLIENT : origin.sender(api.config().datacenter()),
            api.target().in(datacenter()),
            priority(),
            deadline(),
            attempt,
            new Envelope.Records(audit(), exchange().trace(), charge),
            exchange().loop());
    return envelope;
  }

  /// Notes the caller first, so that the audit log names one that is denied.
  private void passGuard(Caller found) {
    caller = found;
    guard().check(this, found);
  }

  private Charge charge() {
    return route.charge(required(), isWrite());
  }

  public Priority priority() {
    if (priority == null) {
      priority = streamRequest == null ? route.priority(this) : Priority.ADMITTED;
    }
    return priority;
  }

  @Override
  public Duration age() {
    return isWrite() || query.has("index") ? arrival.age() : Duration.ZERO;
  }

  @Override
  public long bodyBytes() {
    return exchange().bodyLength();
  }

  @Override
  public void admitted(Admitted result) {
    adopt(result);
    ViewedRequests.translate(this, required().endpoint());
  }

  /// The proof with which the gateway runs the operations of this request.
  public Admitted admitted() {
    return Objects.requireNonNull(admitted, "the request is not admitted yet");
  }

  private Envelope envelope() {
    return Objects.requireNonNull(envelope, "the request has not reached the gateway");
  }

  /// The datacenter that the parameters name; empty if there is none.
  public String datacenter() {
    String dc = query.isEmpty() ? "" : query.first("dc");
    return dc.isEmpty() && !query.isEmpty() ? query.first("datacenter") : dc;
  }

  /// For endpoints without an operation, which would refuse an unknown datacenter.
  public void requireDatacenter() {
    api.gateway().requireDatacenter(envelope());
  }

  /// Applies the datacenter that the body names, unless the parameters name an unknown one.
  ///
  /// @param datacenter empty if it names none
  public void addressTo(String datacenter) {
    requireDatacenter();
    if (!datacenter.isEmpty()) {
      adopt(admitted().addressedTo(datacenter));
    }
  }

  /// Changes a parameter for the agent that the request is forwarded to.
  public void overrideParameter(String name, String value) {
    waitIsOverridden |= name.equals("wait");
    String[] parts = target.split("\\?", 2);
    target = parts[0] + "?" + name + "=" + value + (parts.length < 2 ? "" : "&" + parts[1]);
  }

  /// Whether [#overrideParameter] has changed `wait`.
  public boolean waitIsOverridden() {
    return waitIsOverridden;
  }

  /// The caller as of the last authentication.
  public Caller caller() {
    return Objects.requireNonNull(caller, "the request is not authenticated yet");
  }

  /// Whether [#caller] has the permissions of a token, which may change.
  public boolean isAuthenticated() {
    return usesToken && caller != null;
  }

  /// Whether the caller sent a token, or the agent's default token applies, and it was resolved.
  public boolean hasToken() {
    return isAuthenticated() && !effectiveToken().isEmpty();
  }

  /// Runs an action, and passes its result to `then` on the event loop.
  public <R extends @Nullable Object> void run(Action<R> action, Consumer<R> then) {
    isReplayed = false;
    whenAnswered(
        api.gateway().run(admitted(), action, QueryOptions.DEFAULT),
        answered -> {
          isReplayed = isInquiry; // the gateway runs no action for an inquiry
          if (action.hasEffect()) {
            markChanged();
          }
          then.accept(answered.value());
        });
  }

  /// Runs an action, and responds with its result.
  public <R> void respond(Action<R> action, JsonType<R> type) {
    run(action, result -> json(json -> type.write(json, result)));
  }

  private Route.Method required() {
    return Objects.requireNonNull(method, "the route does not have this method");
  }

  public Guard guard() {
    return required().guard();
  }

  /// The decoded path.
  public String path() {
    return path.text();
  }

  /// Where the request is sent before it is parsed.
  @Override
  public Placement placement() {
    boolean staysHere =
        route.has(Route.Trait.PRESENCE) && (isLate() || query.has(Parameter.PRESENCE));
    return staysHere || ViewedRequests.includes(this) ? Placement.AGENT : required().placement();
  }

  /// The parameters are not parsed yet, so it excludes all that may permit a stale answer.
  @Override
  public boolean isLinearizableRead() {
    return !isWrite()
        && route.has(Route.Trait.BLOCKING)
        && placement() == Placement.HEALTHY_SERVER
        && !ViewedRequests.mayBeStale(this);
  }

  public static ApiException badRequest(String message) {
    return new ApiException(ErrorKind.BAD_REQUEST, message);
  }

  public Exchange exchange() {
    return Objects.requireNonNull(exchange, "the request has not arrived yet");
  }

  /// The reads of a stream belong to the event of its request.
  private AuditTrail audit() {
    if (streamRequest != null) {
      return streamRequest.audit();
    }
    return exchange instanceof AuditTrail audited ? audited : AuditTrail.NONE;
  }

  /// Whether the request's method is one that changes something.
  public boolean isWrite() {
    return switch (methodName) {
      case "PUT", "POST", "DELETE", "PATCH" -> true;
      default -> false;
    };
  }

  public Api api() {
    return api;
  }

  public String methodName() {
    return methodName;
  }

  /// Path and query as the client sent them.
  public String target() {
    return target;
  }

  /// The agent and client that the request came from, if another agent forwarded it.
  public Optional<RequestOrigin> origin() {
    return Optional.ofNullable(origin);
  }

  /// The client's IP address, also for a forwarded request; empty on a Unix socket.
  public String clientIp() {
    return origin != null ? origin.client() : exchange().address().name();
  }

  /// The time of [Api#clock] at which the request arrived.
  public long startNanos() {
    return startNanos;
  }

  /// The name of the agent that the client is connected to.
  public String nodeName() {
    return origin == null ? api.config().nodeName() : origin.node();
  }

  /// The datacenter of the agent that the client is connected to.
  public String agentDatacenter() {
    return origin == null ? api.config().datacenter() : origin.datacenter();
  }

  /// The response settings of the agent that the client is connected to.
  public ResponseSettings settings() {
    if (streamRequest != null) {
      return streamRequest.settings().compact();
    }
    return origin == null ? api.config().answers() : origin.settings();
  }

  public Route route() {
    return route;
  }

  /// Whether the route supports the request's method.
  public boolean hasMethod() {
    return method != null;
  }

  public QueryString query() {
    return query;
  }

  /// The parameters without effect, which the response names in a header.
  public List<String> ignoredParameters() {
    return ignoredParameters;
  }

  public void ignoreParameter(String name) {
    ignoredParameters = Stream.concat(ignoredParameters.stream(), Stream.of(name)).toList();
  }

  /// The path after that of the route, as bytes.
  public Bytes rest() {
    return path.bytesFrom(route.path().length());
  }

  /// The path after that of the route, decoded as UTF-8.
  public String restText() {
    return path.textFrom(route.path().length());
  }

  /// A header's value; empty if it is missing.
  public String header(CharSequence name) {
    return headers.get(name, "");
  }

  /// The token that the request is authorized with: the caller's, or else the default token of the
  /// agent that the client is connected to.
  public String effectiveToken() {
    String sent = token();
    return sent.isEmpty() && origin == null ? api.access().defaultToken() : sent;
  }

  /// The caller's token: `?token`, then `X-Consul-Token`, then a bearer token; empty if there is
  /// none.
  public String token() {
    String given = query.first("token");
    return given.isEmpty() ? Headers.token(headers) : given;
  }

  /// Reads a value from the body of a request. May run on another thread, while the request waits.
  public interface BodyReader<T> {
    T read(byte[] body) throws JsonDecodeException;
  }

  /// Reads the body; a malformed one is a bad request. A large body is read on another thread, so
  /// this must be the last statement of its caller.
  ///
  /// @param then runs on the event loop. Check permissions there, because they may have changed
  /// @throws ApiException as [#rawBody()], or if the body exceeds the [RequestBudget]
  public <T> void decode(BodyReader<T> reader, Consumer<T> then) {
    decode("Request decode failed: ", reader, then);
  }

  /// @param errorPrefix the beginning of the error about a malformed body
  public <T> void decode(String errorPrefix, BodyReader<T> reader, Consumer<T> then) {
    api.bodies().decode(this, errorPrefix, reader, then);
  }

  /// The request's body, to be stored as it is.
  ///
  /// @throws ApiException if the body is longer than the route's limit, or was discarded
  public byte[] rawBody() {
    return rawBody("");
  }

  /// As [#rawBody()], for a route whose limit is the setting `limitName`.
  public byte[] rawBody(String limitName) {
    return RequestBudget.rawBody(this, limitName);
  }

  /// Whether JSON responses are indented.
  public boolean pretty() {
    return settings().pretty() || (!query.isEmpty() && query.has("pretty"));
  }

  /// A response with the headers that all endpoints share.
  public Response reply(int status) {
    if (status < 400 && isWrite()) {
      markChanged(); // encoding the body can still fail
    }
    Response reply = api.reply(status, settings()).reportsWrite(isWrite()).sentTo(callerId());
    if (!warning.isEmpty()) {
      reply.header(Headers.WARNING, warning);
    }
    return agentless ? reply.header(Headers.AGENTLESS, "true") : reply;
  }

  /// Adds [Headers#WARNING] to the [#reply].
  public void warn(String text) {
    warning = text;
  }

  /// Adds [Headers#AGENTLESS] to the response, also to an error.
  public void markAgentless() {
    agentless = true;
  }

  /// The caller whose share the response uses.
  public CallerId callerId() {
    return caller == null ? RequestOrigin.addressOf(this) : caller.id();
  }

  /// Sends a response. That of an inquiry must follow from the outcome of its write, because any
  /// other would suggest that nothing was changed.
  public void send(Response reply) {
    if (isInquiry && !isReplayed) {
      reply.release();
      fail(new NoOutcomeException(false));
      return;
    }
    if (!ignoredParameters.isEmpty()) {
      reply.header(Headers.IGNORED_PARAMETERS, String.join(", ", ignoredParameters));
    }
    isAnswered = true;
    arrival.answered();
    exchange().send((isReplayed ? reply.asReplay() : reply).reportsWrite(isWrite()));
    if (method != null && origin == null && streamRequest == null) {
      method.recorder().record(api.clock().nanos() - startNanos, reply.status());
    }
  }

  /// Responds with status 200 and a JSON value. A long one is written again on another thread, into
  /// memory that counts as output.
  public void json(Json.Content content) {
    json(reply(200), content);
  }

  public void json(Response reply, Json.Content content) {
    Response.LongBody body = jsonBody(reply, content);
    if (reply.trySetShortBody(exchange().allocator(), SHORT_JSON_BYTES, body)) {
      send(reply);
    } else {
      follow(reply.encodeLongBody(body), this::send);
    }
  }

  /// Responds with a JSON value of any length. A long one is written again, while the client reads.
  ///
  /// @param source returns all memory that the content refers to, if the value is long
  public void json(
      Response reply,
      long expectedBytes,
      Supplier<OutputBudget.Shared> source,
      Json.Content content) {
    Response.LongBody body = jsonBody(reply, content);
    boolean isShort = reply.trySetShortBody(exchange().allocator(), expectedBytes, body);
    send(isShort ? reply : reply.longBody(body, source.get()));
  }

  private Response.LongBody jsonBody(Response reply, Json.Content content) {
    boolean pretty = pretty();
    reply.headerLines(Headers.JSON);
    return out -> Json.write(out, pretty, content);
  }

  /// Responds with status 200 and no body.
  public void ok() {
    send(reply(200));
  }

  /// Ends this pass through the gateway. The [RetryLoop] decides whether the request goes to
  /// another agent, is repeated, or gets an error response.
  @Override
  public void fail(Throwable problem) {
    isReplayed |= AsyncErrors.cause(problem) instanceof ReplayedException;
    if (isReplayed) {
      sendError(problem);
      return;
    }
    endPass().failed(problem);
  }

  @Override
  public void redirected(Redirect redirect) {
    if (isReplayed) {
      sendError(new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER));
    } else {
      endPass().redirected(redirect);
    }
  }

  private Forwarder.Retries endPass() {
    isInquiry = false;
    if (retries == null) {
      WriteAttempt attempt = envelope == null ? exchange().attempt() : envelope.attempt();
      retries = api.forwarder().retriesOf(this, attempt);
    }
    return retries;
  }

  /// Sends an error response, without a retry.
  public void sendError(Throwable problem) {
    Progress progress = Progress.of(this, admitted != null, hasChanged);
    Response reply = api.failure(route, methodName, settings(), problem, progress);
    send(agentless ? reply.header(Headers.AGENTLESS, "true") : reply);
  }

  /// Records that a step may have changed something, so that no later error claims the opposite.
  /// [#run] and a successful [#reply] do that themselves.
  public void markChanged() {
    hasChanged = true;
  }

  /// As [#follow], for an operation, which may send the request to another agent instead.
  public <R extends @Nullable Object> void whenAnswered(
      CompletableFuture<Routed<R>> operation, Consumer<Routed.Answered<R>> then) {
    follow(
        operation,
        routed -> {
          switch (routed) {
            case Routed.Answered<R> answered -> then.accept(answered);
            case Routed.Redirected<R>(Redirect redirect) -> redirected(redirect);
          }
        });
  }

  /// Calls `then` with the future's value, on this request's event loop. A failed future results in
  /// an error response.
  public <T extends @Nullable Object> void follow(CompletableFuture<T> future, Consumer<T> then) {
    if (future.isDone()) {
      finish(future, then);
    } else {
      var _ =
          future.whenComplete(
              (value, failure) -> exchange().loop().execute(() -> finish(future, then)));
    }
  }

  private <T extends @Nullable Object> void finish(CompletableFuture<T> future, Consumer<T> then) {
    if (future.state() == Future.State.FAILED) {
      fail(future.exceptionNow());
      return;
    }
    try {
      then.accept(future.join());
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /// Whether [#send] has sent a response. Any thread.
  public boolean isAnswered() {
    return isAnswered;
  }
}
