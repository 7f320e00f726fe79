package org.consulkv.node.view;

import static org.consulkv.node.view.ViewCalls.CHANGES;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.node.view.ViewCalls.ViewQuery;
import org.consulkv.node.view.ViewCalls.ViewUpdate;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.Indexed;

/// Answers the calls with which client agents update their views. It keeps nothing for a
/// subscriber: each call states what the agent has, so any server can answer the next one.
///
/// Threading: thread-safe.
public final class ViewRpcHandler {
  /// Longer than most elections take.
  static final Duration MAX_LEADERLESS = Duration.ofSeconds(3);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final long MAX_WAIT_MILLIS = 600_000;

  private final Server server;
  private final CallAudit audit;
  private final Function<RpcPeer, Executor> workers;
  private final Set<RunningCall> needingLeader = ConcurrentHashMap.newKeySet();
  private final PeriodicTask leaderCheck;

  /// Whether another check is due. Without subscribers, there is none.
  private final AtomicBoolean isChecking = new AtomicBoolean();

  /// @param workers returns the threads that continue the calls of an agent
  public ViewRpcHandler(
      Server server, CallAudit audit, Timers timers, Function<RpcPeer, Executor> workers) {
    this.server = server;
    this.audit = audit;
    this.workers = workers;
    leaderCheck =
        new PeriodicTask(
            "view_leader_check",
            timers,
            Backoff.fixed(CHECK_INTERVAL),
            _ -> CompletableFuture.completedFuture(checkLeader()));
    leaderCheck.startAfter(PeriodicTask.UNTIL_WOKEN);
  }

  public void addTo(RpcMethods methods) {
    methods.on(CHANGES.name(), this::answer);
  }

  /// A server that is cut off would never see another change, so its subscribers must move on.
  private Duration checkLeader() {
    isChecking.set(false);
    if (isLeaderless()) {
      needingLeader.forEach(call -> call.completeExceptionally(noLeader()));
    }
    return needingLeader.iterator().hasNext() && !isChecking.getAndSet(true)
        ? CHECK_INTERVAL
        : PeriodicTask.UNTIL_WOKEN;
  }

  private boolean isLeaderless() {
    return server.replica().contact().last().compareTo(MAX_LEADERLESS) > 0;
  }

  private static RpcException noLeader() {
    return new RpcException(Reason.NO_LEADER, "No cluster leader");
  }

  private CompletableFuture<Bytes> answer(Bytes request) {
    ViewQuery query = CHANGES.decodeRequest(request);
    boolean isBehind = query.stateIndex() > server.replica().index();
    if ((query.needsLeader() || isBehind) && isLeaderless()) {
      throw noLeader();
    }
    Subject<?> subject = ViewEncoding.subject(query.subject());
    RpcPeer peer = RpcPeer.current();
    var event =
        new CallAudit.Call(
            CHANGES.name(), "read", peer, query.token(), () -> List.of(subject.resource()));
    long arrivalIndex = server.replica().index();
    var wait = new CompletableFuture<Future<?>>();
    CallAllowance allowance = CallAllowance.current();
    RunningCall call =
        RpcErrors.translate(() ->
            audit
                .runRead(
                    event,
                    trail -> new Call<>(query, subject, peer, allowance, trail, wait).start())
                .exceptionallyCompose(failure ->
                    PermissionDeniedException.isDenial(AsyncErrors.cause(failure))
                        ? CompletableFuture.completedFuture(denied(failure, arrivalIndex))
                        : CompletableFuture.failedFuture(failure)));
    AsyncErrors.report(wait.thenAccept(read -> park(call, read, query.needsLeader())));
    return call;
  }

  private static Bytes denied(Throwable failure, long arrivalIndex) {
    long unknownAtIndex = RpcErrors.isUnknownToken(failure) ? arrivalIndex : 0;
    return CHANGES.encodeResponse(
        new ViewUpdate(true, Bytes.EMPTY, 0, 0, false, 0, unknownAtIndex));
  }

  private void park(RunningCall call, Future<?> read, boolean needsLeader) {
    if (needsLeader) {
      needingLeader.add(call);
      if (!isChecking.getAndSet(true)) {
        leaderCheck.wake();
      }
    }
    AsyncErrors.whenDone(
        call,
        (_, _) -> {
          needingLeader.remove(call);
          read.cancel(false);
        });
    call.beginWait();
  }

  /// Threading: one step at a time.
  private final class Call<E> {
    private final ViewQuery query;
    private final Subject<E> subject;
    private final Executor executor;
    private final CallAllowance allowance;
    private Envelope envelope;
    private final CompletableFuture<Future<?>> wait;

    /// @param wait completes with the read if that has to wait
    Call(
        ViewQuery query,
        Subject<E> subject,
        RpcPeer peer,
        CallAllowance allowance,
        AuditTrail trail,
        CompletableFuture<Future<?>> wait) {
      this.query = query;
      this.subject = subject;
      this.wait = wait;
      this.allowance = allowance;
      executor = workers.apply(peer);
      envelope =
          Envelope.of(query.token(), peer, executor)
              .auditedBy(trail)
              .limitedAs(CHANGES.name(), false);
    }

    CompletableFuture<Bytes> start() {
      // A stale read would be denied by a state from before the token, and so end a valid view.
      QueryOptions options =
          query.linearizable() || server.replica().index() < query.stateIndex()
              ? QueryOptions.DEFAULT
              : notOlder();
      return server
          .gateway()
          .read(envelope, new CurrentView.Latest(subject), options)
          .thenCompose(latest -> changes(latest.value()));
    }

    /// Another server may have sent the result of a rollback that this one is still applying.
    private QueryOptions notOlder() {
      return QueryOptions.STALE.staleFrom(Math.min(query.position().index(), query.stateIndex()));
    }

    private CompletableFuture<Bytes> changes(CurrentView.Latest.Found latest) {
      Position base = query.position();
      boolean isCurrent = latest.position().equals(base);
      if (isCurrent && query.waitMillis() == 0) {
        return CompletableFuture.completedFuture(update(Bytes.EMPTY));
      }
      Caller before = Objects.requireNonNull(envelope.caller());
      // Also without a wait it is a blocking query, to share the evaluation with all others.
      long seen = isCurrent ? base.index() : 0;
      long millis =
          isCurrent ? Math.clamp(query.waitMillis(), 1, MAX_WAIT_MILLIS) : MAX_WAIT_MILLIS;
      envelope = envelope.further();
      CompletableFuture<Indexed<View<E>>> read =
          server
              .gateway()
              .read(
                  envelope,
                  new CurrentView<>(subject),
                  notOlder().blocking(seen, Duration.ofMillis(millis)));
      // The read notices only later changes of permissions. The agent's next call finds this one.
      if (isCurrent && !read.isDone() && before.unchanged().isEmpty() && read.cancel(false)) {
        return CompletableFuture.completedFuture(update(Bytes.EMPTY));
      }
      if (!read.isDone()) {
        wait.complete(read);
      }
      return read.thenApplyAsync(
          found -> update(encode(found.value())), allowance.boundTo(executor));
    }

    private Bytes encode(View<E> view) {
      if (view.position().equals(query.position())) {
        return Bytes.EMPTY;
      }
      Bytes changes = ViewEncoding.sharedChanges(view, query.position(), query.maxBytes());
      if (changes.isEmpty() || changes.length() > query.maxBytes()) {
        throw ApiException.refused("the view is too large");
      }
      return changes;
    }

    private Bytes update(Bytes changes) {
      ReplicaStatus.Contact contact = server.replica().contact();
      Caller caller = Objects.requireNonNull(envelope.caller());
      return CHANGES.encodeResponse(
          new ViewUpdate(
              false,
              changes,
              server.replica().index(),
              server.tokens().lifeLeft(caller).map(left -> Math.max(1, left.toMillis())).orElse(0L),
              contact.knownLeader(),
              TimeUnit.MILLISECONDS.convert(contact.last()),
              0));
    }
  }
}
