package org.consulkv.http.forward;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AgentConfig.QueryConfig;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Forwarder;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.Route;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.Timers;
import org.consulkv.routing.router.OpenCalls;
import org.consulkv.routing.router.ReadYourWrites;
import org.consulkv.routing.router.Relay;
import org.consulkv.routing.router.RetryableWrite;
import org.consulkv.routing.router.RetryableWrites;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.routing.router.Router.Destination;
import org.consulkv.routing.router.SeenStates;
import org.consulkv.routing.router.Timelines;
import org.consulkv.runtime.Agent;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.gateway.AttemptReceipt;
import org.consulkv.server.engine.gateway.Forward;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// Creates the [Relay] of each HTTP request. Requests whose body or response is long go to the
/// [StreamingForwarder].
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
  private final ReadYourWrites readYourWrites;
  private final SeenStates states;
  private final StreamingForwarder streams;
  private final RetryableWrites retryable;

  /// The answers to blocking queries that wait on any server of a datacenter, with its name.
  private final OpenCalls<String> waiting = new OpenCalls<>();

  /// When this agent has last noticed that the history of a datacenter was replaced, by its name.
  private final Map<String, Long> replacedNanos = new ConcurrentHashMap<>();

  /// @param mayBlock runs blocking work
  public RequestForwarder(Agent agent, WaitTimes waits, Executor mayBlock) {
    this.agent = agent;
    this.waits = waits;
    Timers timers = agent.router().timers();
    largeBodies =
        FairQueue.forHolding(
            BODY_SLOTS,
            QueueLimits.of(MAX_WAITING, MAX_WAIT, timers, Overload.of("large requests")));
    readYourWrites = new ReadYourWrites(agent.server(), timers);
    states = agent.cluster().seenStates();
    retryable = agent.cluster().retryableWrites();
    streams = new StreamingForwarder(agent.router(), readYourWrites, states, mayBlock);
    agent.cluster().timelines().onChange(this::timelineChanged);
  }

  /// A query that has moved to a server with another history may wait there for an index that means
  /// nothing, and miss the changes below it.
  private void timelineChanged(String datacenter, Timelines.Change change) {
    if (change != Timelines.Change.NEW_SERVER) {
      String name = datacenter.isEmpty() ? agent.config().node().datacenter() : datacenter;
      replacedNanos.put(name, agent.clock().nanos());
      waiting.forEach((answer, target) -> {
        if (target.equals(name)) {
          answer.completeExceptionally(new TimelineChanged());
        }
      });
    }
  }

  /// Ends a forwarded wait, so that its query is repeated without one.
  private static final class TimelineChanged extends ApiException {
    TimelineChanged() {
      super(ErrorKind.REFUSED, "the history of the servers was replaced");
    }
  }

  @Override
  public Forward of(ApiRequest request) {
    return new HttpRelay(request);
  }

  @Override
  public CompletableFuture<RetryableWrite> beginWrite(ApiRequest request) {
    return retryable.begin(request.startNanos());
  }

  /// Threading: as [Relay].
  private final class HttpRelay extends Relay {
    private final ApiRequest request;

    /// Null unless the request runs as a retryable write.
    private final @Nullable WriteAttempt attempt;

    private boolean hasAskedOthers;
    private boolean isRepeatedWithoutWait;

    /// The exchange is looked up late, because [#knows] may be called before the body has arrived.
    HttpRelay(ApiRequest request) {
      super(
          agent.router(),
          readYourWrites,
          task -> request.exchange().loop().execute(task),
          request.startNanos());
      this.request = request;
      AttemptReceipt receipt = request.receipt();
      attempt = receipt == null ? null : receipt.attempt();
    }

    @Override
    public void toPrimary(String datacenter) {
      request.overrideParameter("dc", datacenter);
      toDatacenter(datacenter);
    }

    /// The other servers are asked once. After that the request waits for this one, which loads its
    /// files or learns of a leader meanwhile.
    @Override
    public boolean toOtherServer(Runnable again) {
      if (request.exchange().returnToSender()) {
        return true;
      }
      if (!hasAskedOthers && !isStream()) {
        hasAskedOthers = true;
        relay(new Hop(router.anyServer(), request.startNanos(), false, false), again);
      } else if (!hold(again)) {
        request.sendError(
            request.isWrite()
                ? new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER)
                : replica().refusal());
      }
      return true;
    }

    /// A streamed body may have been read.
    @Override
    public boolean retry(Runnable here) {
      return isStream() ? returnForRetry() : super.retry(here);
    }

    @Override
    protected boolean returnForRetry() {
      return request.exchange().returnForRetry();
    }

    @Override
    protected CallerId caller() {
      return RequestBudget.knownCallerId(request);
    }

    /// Agents that disagree about the leader or a datacenter's name could forward a request
    /// forever.
    @Override
    protected void relay(Hop hop, Runnable here) {
      if (request.origin().filter(origin -> !origin.mayBeForwarded()).isPresent()) {
        request.sendError(
            new ApiException(ErrorKind.NO_LEADER, "the request was forwarded too often"));
      } else if (attempt != null
          && hop.to() instanceof Destination.Datacenter(String name)
          && router.isRemote(name)) {
        request.fail(new AttemptRefusedException(TermPosition.NONE));
      } else if (isStream()) {
        streams.send(request, hop.to(), forwarded(hop, request.target()));
      } else {
        super.relay(hop, here);
      }
    }

    @Override
    protected CompletableFuture<Optional<Bytes>> send(Destination to, RoutedCall call) {
      int slots = call.request().length() / BYTES_PER_SLOT;
      if (slots == 0 || !request.isWrite()) { // a read may block, and must stay cancellable
        return tracked(to, retryable.endingWithTerm(attempt, router.send(to, call)));
      }
      return RequestBudget.callerId(request)
          .thenCompose(caller ->
              largeBodies.run(
                  caller,
                  slots,
                  0,
                  () -> retryable.endingWithTerm(attempt, router.send(to, call))));
    }

    /// Ends a wait with [TimelineChanged], also if that has happened before the request was
    /// forwarded, as while it waited on a view.
    private <T> CompletableFuture<T> tracked(Destination to, CompletableFuture<T> answer) {
      if (!request.isWrite() && blocks() && to instanceof Destination.Datacenter(String name)) {
        waiting.add(answer, name);
        Long replaced = replacedNanos.get(name);
        if (replaced != null && replaced - request.startNanos() > 0 && !isRepeatedWithoutWait) {
          answer.completeExceptionally(new TimelineChanged());
        }
      }
      return answer;
    }

    @Override
    protected RoutedCall encode(Hop hop) {
      boolean read = request.methodName().equals("GET");
      boolean immediate = read && !request.query().has("index");
      Duration timeout = agent.config().limits().rpcClientTimeout();
      if (read && blocks() && !request.waitIsOverridden()) {
        requestedWait().ifPresent(this::applyOwnWait);
      }
      ForwardedRequest plain = forwarded(hop, request.target());
      ForwardedRequest forwarded = attempt == null ? plain : plain.attempting(attempt);
      boolean waitsForChange = read && blocks();
      Duration wait = waitsForChange ? longestWait() : Duration.ZERO;
      RoutedCall call =
          new RoutedCall(
                  (attempt == null ? ApiCalls.API : ApiCalls.API_ATTEMPT).name(),
                  ApiCalls.API.encodeRequest(forwarded),
                  read || (attempt != null && attempt.isInquiry()),
                  timeout.plus(wait),
                  hop.sinceNanos(),
                  answer -> immediate || ForwardedResponse.decode(answer).status() >= 500,
                  this::caller)
              .indirect(mayLeaveDatacenter());
      if (!read) {
        return call;
      }
      return call.asQuery(
          new RoutedCall.Query(
              waitsForChange,
              () -> wait.isZero() ? call.request() : withRestOf(wait, forwarded),
              answer -> ForwardedResponse.decode(answer).isLeaderless()));
    }

    private boolean mayLeaveDatacenter() {
      return (!request.datacenter().isEmpty() && router.isRemote(request.datacenter()))
          || (request.route().path().equals("/v1/query/") && request.path().endsWith("/execute"));
    }

    /// Encodes a blocking query for a further attempt. Its server adds up to a sixteenth again.
    private Bytes withRestOf(Duration longest, ForwardedRequest query) {
      long leftNanos = longest.toNanos() / 17 * 16 - (agent.clock().nanos() - request.startNanos());
      return ApiCalls.API.encodeRequest(query.waiting(Duration.ofNanos(leftNanos)));
    }

    /// If this agent's settings change the wait, it asks for the changed one. Otherwise the other
    /// agent could wait for longer than the call.
    private void applyOwnWait(Duration requested) {
      Duration wait = waits.effective(requested);
      if (!wait.equals(requested.isPositive() ? requested : QueryConfig.STANDARD_TIME)) {
        request.overrideParameter("wait", wait.toNanos() + "ns");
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

    private ForwardedRequest forwarded(Hop hop, String target) {
      return new ForwardedRequest(
          request.methodName(),
          target,
          ForwardedHeaders.of(request),
          isStream() ? Bytes.EMPTY : Bytes.owning(request.exchange().body()),
          isStream() ? 0 : request.exchange().bodyLength(),
          RequestOrigin.of(request, hop.isToLeader(), states.of(request.datacenter())));
    }

    @Override
    protected DecodedAnswer decode(Hop hop, Bytes answer) {
      ForwardedResponse response = ForwardedResponse.decode(answer);
      return new DecodedAnswer(response.applied(), () -> deliver(hop, response));
    }

    /// If the response is too long for a message, the request is repeated as a stream, without
    /// blocking: the blocking query has already ended.
    private void deliver(Hop hop, ForwardedResponse response) {
      if (attempt != null && (response.isRefused() || response.isLong())) {
        // A server asks for a stream before it runs the write, and a stream carries no attempt.
        Invariant.check(response.isRefused() || !attempt.isInquiry(), "an inquiry needs a stream");
        request.fail(new AttemptRefusedException(response.position().orElse(TermPosition.NONE)));
        return;
      }
      response.position().ifPresent(request::answeredAt);
      response.seen().ifPresent(request.isWrite() ? states::addWritten : states::add);
      if (response.status() == 403 && agent.server().isEmpty()) {
        agent.views().recheck(request.effectiveToken());
      }
      if (!response.isLong()) {
        request.send(response.reply());
      } else if (!request.exchange().returnForStreaming()) {
        streams.send(
            request, hop.to(), forwarded(hop, ForwardedRequest.withoutWaiting(request.target())));
      }
    }

    @Override
    protected void fail(Hop hop, Throwable failure) {
      if (AsyncErrors.cause(failure) instanceof TimelineChanged) {
        request
            .exchange()
            .loop()
            .execute(() -> {
              isRepeatedWithoutWait = true;
              request.overrideParameter("wait", "1ms");
              super.relay(new Hop(hop.to(), router.nanos(), hop.isRead(), hop.holds()), () -> {});
            });
        return;
      }
      boolean lacksState =
          hop.isRead() && LogErrors.isNoLeader(failure) && !replica().hasValidState();
      request.fail(lacksState ? replica().refusal() : failure);
    }

    /// An inquiry is not cancelled, because its write may follow, and needs the body.
    @Override
    protected void cancelOnDisconnect(CompletableFuture<?> answer) {
      if (answer.isDone() || attempt != null) {
        return;
      }
      request
          .exchange()
          .setPending(
              new PendingResponse() {
                @Override
                public boolean isForChange() {
                  return blocks();
                }

                @Override
                public void onClientDisconnected() {
                  answer.cancel(false);
                }

                @Override
                public void answerNow() {
                  answer.completeExceptionally(
                      new ApiException(ErrorKind.OVERLOADED, "this agent is stopping"));
                }
              });
    }

    private boolean blocks() {
      return !request.query().first("index").isEmpty();
    }

    private boolean isStream() {
      return request.route().has(Route.Trait.STREAMS_BODY);
    }

    private ReplicaStatus replica() {
      return agent.server().orElseThrow().replica();
    }
  }
}
