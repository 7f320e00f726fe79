package org.consulkv.http.forward;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AgentConfig.QueryConfig;
import org.consulkv.http.forward.ForwardedWaits.TimelineChanged;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Forwarder;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.Route;
import org.consulkv.http.schema.Parameter;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.Timers;
import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.routing.retry.Routable;
import org.consulkv.routing.router.Positions;
import org.consulkv.routing.router.ReplyHeader;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.RoutedCall.Hop;
import org.consulkv.routing.router.RoutedCall.Trait;
import org.consulkv.routing.router.Router;
import org.consulkv.runtime.Agent;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.error.OverloadException;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.gateway.Priority;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.state.acl.Role;
import org.jspecify.annotations.Nullable;

/// Relays HTTP requests whole, as the front end of their [RetryLoop]. Requests whose body or
/// response is long go to the [StreamingForwarder].
///
/// Threading: thread-safe.
public final class RequestForwarder implements Forwarder {

  /// Calls share one connection to a server, on which a short one waits for the bodies before it.
  /// So a larger body takes one slot for each part of this size, with fair queuing by caller.
  private static final int BYTES_PER_SLOT = 16 << 10;

  /// One caller gets half of them.
  private static final int BODY_SLOTS = 64;

  private static final int MAX_WAITING = 4096;
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private final FairQueue largeBodies;
  private final Agent agent;
  private final WaitTimes waits;
  private final Router router;
  private final Positions positions;
  private final StreamingForwarder streams;
  private final ForwardedWaits waiting;

  public RequestForwarder(Agent agent, WaitTimes waits) {
    this.agent = agent;
    this.waits = waits;
    Timers timers = agent.router().timers();
    largeBodies =
        FairQueue.forHolding(
            BODY_SLOTS,
            QueueLimits.of(MAX_WAITING, MAX_WAIT, timers, Overload.of("large requests")));
    router = agent.router();
    positions = agent.cluster().positions();
    streams = new StreamingForwarder(timers, positions, agent.resources().blocking());
    waiting = new ForwardedWaits(agent);
  }

  @Override
  public Retries retriesOf(ApiRequest request, @Nullable WriteAttempt attempt) {
    return new Relay(request, attempt);
  }

  /// The form in which a request is relayed. It only moves down this list.
  private enum Form {
    AS_ASKED,
    /// [TimelineChanged] has made the index of a blocking query meaningless.
    WITHOUT_WAIT,
    /// The response has been too long for a message.
    AS_STREAM
  }

  /// A read is cancelled if its client disconnects. A write is not, because it may have been
  /// executed, and programs send some as they exit. It is only abandoned, so that the [Deadline] on
  /// each server of its way knows that the client has left.
  ///
  /// Threading: as [Routable].
  private final class Relay implements Routable, Retries, PendingResponse {
    private final ApiRequest request;
    private volatile RetryLoop loop;
    private Destination destination = Destination.ANY_SERVER;

    /// The changed parameters, the latest first, each after an ampersand.
    private String overrides = "";

    private Form form = Form.AS_ASKED;

    /// Whether a call was made. Until then, the gateway counts a refusal.
    private boolean hasCalled;

    Relay(ApiRequest request, @Nullable WriteAttempt attempt) {
      this.request = request;
      loop = new RetryLoop(router, this, attempt);
    }

    /// A streamed body cannot go elsewhere once this server has begun to read it.
    @Override
    public void redirected(Redirect redirect) {
      if (request.head().streamsBody() && redirect.motive() == Redirect.Motive.FAILED) {
        loop.failed(new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER));
      } else {
        loop.redirected(redirect);
      }
    }

    @Override
    public void failed(Throwable failure) {
      loop.failed(failure);
    }

    @Override
    public Role role() {
      if (!request.exchange().isForwarded()) {
        return Role.FIRST;
      }
      boolean passesNothingOn =
          request.origin().orElseThrow().onlyLeader()
              || positions.isLeaderless()
              || agent.rpc().gate().isStopping();
      if (passesNothingOn) {
        return Role.LAST;
      }
      return request.head().streamsBody() ? Role.FIRST : Role.RELAY;
    }

    @Override
    public Deadline deadline() {
      return request.passes().deadline();
    }

    @Override
    public long sinceNanos() {
      return blocks() ? router.nanos() : request.startNanos();
    }

    @Override
    public boolean isOrdinary() {
      // Other writes may wait for something else than the servers, such as an identity provider.
      return request.passes().priority() == Priority.ORDINARY
          && form != Form.AS_STREAM
          && (isRead() || request.route().has(Route.Trait.RETRYABLE));
    }

    @Override
    public long bodyBytes() {
      return request.exchange().bodyLength();
    }

    @Override
    public CallerId caller() {
      return RequestBudget.knownCallerId(request);
    }

    @Override
    public void runHere(@Nullable WriteAttempt attempt, boolean readsHere) {
      request.passes().serveAgain(attempt, readsHere);
    }

    /// Agents that disagree about the leader or a datacenter's name could forward a request
    /// forever.
    @Override
    public RoutedCall callTo(Destination to) {
      if (request.origin().filter(origin -> !origin.mayBeForwarded()).isPresent()) {
        throw new ApiException(ErrorKind.NO_LEADER, "the request was forwarded too often");
      }
      destination = to;
      hasCalled = true;
      if (to instanceof Destination.Datacenter(String name)
          && !name.equals(request.head().datacenter())) {
        overrideParameter("dc", name); // the primary one, or the one that the body names
      }
      if (request.route().has(Route.Trait.STREAMS_BODY)) {
        return streams.callFor(request, to, forwarded(target(), Bytes.EMPTY, 0));
      }
      Bytes body = Bytes.owning(request.exchange().body());
      long length = request.exchange().bodyLength();
      if (form == Form.AS_STREAM) { // a blocking query has already ended
        String target = ForwardedRequest.withoutWaiting(target());
        return streams.callFor(request, to, forwarded(target, body, length));
      }
      if (blocks() && !overrides.contains("&wait=")) {
        requestedWait().ifPresent(this::applyOwnWait);
      }
      ForwardedRequest forwarded = forwarded(target(), body, length);
      Duration wait = blocks() && form == Form.AS_ASKED ? longestWait() : Duration.ZERO;
      if (isRead() || blocks()) {
        request.exchange().setPending(this);
      } else {
        request.exchange().onClientLeft(loop::abandon);
      }
      return new RoutedCall(
          traits(),
          agent.config().limits().rpcClientTimeout().plus(wait),
          hop ->
              send(
                  hop, hop.isRepetition() && !wait.isZero() ? restOf(wait, forwarded) : forwarded));
    }

    private ForwardedRequest forwarded(String target, Bytes body, long bodyLength) {
      boolean isToLeader = destination instanceof Destination.Leader;
      return new ForwardedRequest(
          request.head().methodName(),
          target,
          ForwardedHeaders.of(request),
          body,
          bodyLength,
          RequestOrigin.of(request, isToLeader, positions.of(request.head().datacenter())));
    }

    private Set<Trait> traits() {
      Set<Trait> traits = EnumSet.noneOf(Trait.class);
      if (isRead() || request.route().has(Route.Trait.REPEATABLE)) {
        traits.add(Trait.QUERY);
      }
      if (request.head().queuesForLock()) {
        traits.add(Trait.IDEMPOTENT);
      }
      if (blocks()) {
        traits.add(Trait.BLOCKS);
      }
      if (request.head().namesOtherDatacenter()
          || (request.route().path().equals("/v1/query/")
              && request.head().path().text().endsWith("/execute"))) {
        traits.add(Trait.INDIRECT);
      }
      return traits;
    }

    private CompletableFuture<Answer> send(Hop hop, ForwardedRequest forwarded) {
      String method = (hop.attempt() == null ? ApiCalls.API : ApiCalls.API_ATTEMPT).name();
      Bytes encoded = ApiCalls.API.encodeRequest(forwarded.on(hop, request.passes().age()));
      Function<Bytes, Answer> decoder = reply -> decode(reply, hop.attempt());
      int slots = encoded.length() / BYTES_PER_SLOT;
      if (slots == 0 || !request.isWrite() || blocks()) { // it may block, and must stay cancellable
        return tracked(hop.call(method, encoded, decoder));
      }
      var answer = new CompletableFuture<Answer>();
      Supplier<CompletableFuture<Answer>> call =
          () -> {
            if (answer.isDone()) {
              return answer;
            }
            CompletableFuture<Answer> sent = hop.call(method, encoded, decoder);
            AsyncErrors.whenDone(answer, (_, _) -> sent.cancel(false));
            return sent;
          };
      AsyncErrors.report(
          RequestBudget.callerId(request)
              .thenCompose(caller -> largeBodies.run(caller, slots, 0, call))
              .thenApply(answer::complete)
              .exceptionally(answer::completeExceptionally));
      return answer;
    }

    /// Ends a wait with [TimelineChanged], also if that has happened before the request was
    /// forwarded, as while it waited on a view.
    private CompletableFuture<Answer> tracked(CompletableFuture<Answer> answer) {
      if (blocks() && !(destination instanceof Destination.Leader)) {
        String name =
            destination instanceof Destination.Datacenter(String other)
                ? other
                : router.datacenter();
        waiting.add(answer, name);
        if (form == Form.AS_ASKED && waiting.isReplacedSince(name, request.startNanos())) {
          answer.completeExceptionally(new TimelineChanged());
        }
      }
      return answer;
    }

    /// A blocking query for a further call. Its server adds up to a sixteenth again.
    private ForwardedRequest restOf(Duration longest, ForwardedRequest query) {
      long leftNanos = longest.toNanos() / 17 * 16 - (agent.clock().nanos() - request.startNanos());
      return query.waiting(Duration.ofNanos(leftNanos));
    }

    /// If this agent's settings change the wait, it asks for the changed one. Otherwise the other
    /// agent could wait for longer than the call.
    private void applyOwnWait(Duration requested) {
      Duration wait = waits.effective(requested);
      if (!wait.equals(requested.isPositive() ? requested : QueryConfig.STANDARD_TIME)) {
        overrideParameter("wait", wait.toNanos() + "ns");
      }
    }

    private Duration longestWait() {
      return requestedWait().map(waits::longest).orElse(Duration.ZERO);
    }

    /// Empty if the query is malformed; the other agent returns that error.
    private Optional<Duration> requestedWait() {
      try {
        return Optional.of(ReadOptions.of(request.query()).maxWait());
      } catch (ApiException _) {
        return Optional.empty();
      }
    }

    private Answer decode(Bytes encoded, @Nullable WriteAttempt attempt) {
      ForwardedResponse response = ForwardedResponse.decode(encoded);
      ReplyHeader header = response.header().orElse(ReplyHeader.NONE);
      return new Answer(
          header.isLeaderless(),
          (isRead() && !request.query().has("index")) || response.status() >= 500,
          response.isOverload(),
          () -> deliver(response, header, attempt));
    }

    private void deliver(
        ForwardedResponse response, ReplyHeader header, @Nullable WriteAttempt attempt) {
      if (attempt != null && (response.isRefused() || response.isLong())) {
        // A server asks for a stream before it runs the write, and a stream carries no attempt.
        Invariant.check(response.isRefused() || !attempt.isInquiry(), "an inquiry needs a stream");
        throw new AttemptRefusedException(response.position().orElse(TermPosition.NONE));
      }
      positions.add(header, request.isWrite());
      if (response.status() == 403 && agent.server().isEmpty()) {
        agent.views().recheck(request.effectiveToken());
      }
      if (response.isLong() && request.exchange().needsShortResponse()) {
        request.exchange().returnForStreaming();
      } else if (response.isLong()) {
        sendAgain(Form.AS_STREAM);
      } else if (destination instanceof Destination.Leader && !isRead()) {
        AsyncErrors.whenDone(
            positions.reached(header.applied()), (_, _) -> request.send(response.reply()));
      } else {
        request.send(response.reply());
      }
    }

    /// Sends another form of the request, which has had no effect, to the same destination.
    ///
    /// The new loop does not know whether the old one was stopped. Neither form waits for a change,
    /// so it ends by itself.
    private void sendAgain(Form next) {
      request
          .exchange()
          .loop()
          .execute(() -> {
            form = next;
            if (next == Form.WITHOUT_WAIT) {
              overrideParameter("wait", "1ms");
            }
            loop = new RetryLoop(router, this, null);
            loop.redirected(Redirect.to(destination));
          });
    }

    @Override
    public void fail(Throwable failure) {
      if (failure instanceof TimelineChanged) {
        sendAgain(Form.WITHOUT_WAIT);
      } else {
        if (failure instanceof OverloadException && hasCalled) {
          request.api().gateway().countRefusal(caller(), request.isWrite());
        }
        request.sendError(failure);
      }
    }

    @Override
    public void overrideParameter(String name, String value) {
      overrides = "&" + name + "=" + value + overrides;
    }

    /// Path and query for the other agent, which uses the first value of a parameter.
    private String target() {
      if (overrides.isEmpty()) {
        return request.head().target();
      }
      String[] parts = request.head().target().split("\\?", 2);
      return parts[0] + "?" + overrides.substring(1) + (parts.length < 2 ? "" : "&" + parts[1]);
    }

    @Override
    public void returnToSender(Throwable failure) {
      request.exchange().returnToSender(failure);
    }

    @Override
    public boolean isForChange() {
      return blocks();
    }

    @Override
    public boolean needsBody() {
      return !isRead();
    }

    @Override
    public void onClientDisconnected() {
      loop.cancel();
    }

    /// A stream follows by itself.
    @Override
    public void answerNow() {
      if (form != Form.AS_STREAM) {
        loop.interrupt(ApiException.stopping());
      }
    }

    private boolean isRead() {
      return request.head().methodName().equals("GET");
    }

    private boolean blocks() {
      return isRead()
          ? !request.query().first("index").isEmpty()
          : request.head().queuesForLock() && request.query().has(Parameter.WAIT_QUEUE);
    }
  }
}
