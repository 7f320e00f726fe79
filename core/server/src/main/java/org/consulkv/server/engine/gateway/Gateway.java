package org.consulkv.server.engine.gateway;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Engine;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.TokenSource;
import org.consulkv.state.Indexed;
import org.consulkv.state.Reservation;
import org.jspecify.annotations.Nullable;

/// Takes the requests of all front ends through the same stages, in the same order: see [#serve]. A
/// client agent has only the stages up to the authentication.
///
/// Threading: thread-safe. No method blocks.
public final class Gateway {
  private final TokenSource tokens;
  private final RequestLimit limit;
  private final Routing routing;

  /// Null on a client agent.
  private final @Nullable Engine engine;

  /// Null on a client agent.
  private final @Nullable CallerMeter meter;

  private Gateway(
      TokenSource tokens,
      RequestLimit limit,
      Routing routing,
      @Nullable CallerMeter meter,
      @Nullable Engine engine) {
    this.meter = meter;
    this.tokens = tokens;
    this.limit = limit;
    this.routing = routing;
    this.engine = engine;
  }

  /// @param primary the primary datacenter; empty if it is this one
  public static Gateway ofServer(
      String datacenter,
      String primary,
      TokenSource tokens,
      RequestLimit limit,
      CallerMeter meter,
      Engine engine) {
    return new Gateway(
        tokens, limit, new Routing(datacenter, primary, engine.reads()), meter, engine);
  }

  public static Gateway ofClientAgent(String datacenter, TokenSource tokens) {
    return new Gateway(tokens, RequestLimit.NONE, new Routing(datacenter, "", null), null, null);
  }

  /// The same gateway for a front end that accepts further tokens.
  public Gateway with(TokenSource otherTokens) {
    return new Gateway(otherTokens, limit, routing, meter, engine);
  }

  /// Takes a request through the stages. One that returns false has forwarded the request, or waits
  /// for something. After a wait the request starts again, so it never continues with a token, a
  /// permission or a leader that it has seen before.
  void serve(Request request) {
    try {
      if (request.cancelled || !audit(request)) {
        return;
      }
      limit(request.envelope);
      if (!routing.route(request, this) || !authenticate(request)) {
        return;
      }
      switch (request) {
        case Request.Untranslated untranslated -> untranslated.translate();
        case Request.Translated translated -> {
          Context context = validate(translated);
          Objects.requireNonNull(meter).admit(request.envelope, translated.operation, context);
          if (!awaitStoredData(translated, context)
              || !routing.routeToPrimary(translated, context)) {
            return;
          }
          context.caller().require(translated.operation.permission(context));
          if (barrier(translated)) {
            translated.run(context); // a read may wait for a change, and its result is filtered
          }
        }
      }
    } catch (Postponement postponed) {
      resumeAfter(request, postponed.work);
    } catch (RuntimeException failure) {
      if (!(failure instanceof ApiException error && refreshesToken(request, error))) {
        fail(request, failure);
      }
    }
  }

  /// Runs the stages up to the authentication. A front end asks for this if it must know the caller
  /// before it parses a request, or if the request has no operation.
  ///
  /// @param placement where the request may be sent unparsed. Its operations have the last word
  public void admit(Envelope envelope, Placement placement, Admission admission) {
    envelope.hasRefreshedToken = false;
    serve(new Request.Untranslated(envelope, placement, admission));
  }

  /// Runs an action.
  ///
  /// @return may complete on a thread of the log, which must not be blocked. It never completes if
  ///   another agent answers the request
  public <R extends @Nullable Object> CompletableFuture<R> execute(
      Envelope envelope, Action<R> action) {
    return execute(envelope, action, QueryOptions.DEFAULT);
  }

  /// As [#execute(Envelope, Action)], for an action that [is a query][Operation#isQuery].
  public <R extends @Nullable Object> CompletableFuture<R> execute(
      Envelope envelope, Action<R> action, QueryOptions options) {
    var request = new ActionRequest<>(this, envelope, action, options);
    serve(request);
    return request.result;
  }

  /// Runs a read, at once or as a blocking query. Equal reads with equal encoders and permissions
  /// share their evaluation and their encoded result.
  public <T, R> void read(
      Envelope envelope,
      Read<T> read,
      QueryOptions options,
      ResultEncoder<T, R> encoder,
      Reader<R> reader) {
    serve(new ReadRequest<>(this, envelope, read, options, encoder, reader));
  }

  /// Runs a read whose result is not encoded.
  ///
  /// @return never completes if another agent answers the request. Cancelling it ends the wait of a
  ///   blocking query; cancelling a future that depends on it does not
  public <T> CompletableFuture<Indexed<T>> read(
      Envelope envelope, Read<T> read, QueryOptions options) {
    var result = new FutureReader<T>();
    var request = new ReadRequest<>(this, envelope, read, options, ResultEncoder.none(), result);
    serve(request);
    if (!result.future.isDone()) {
      // Otherwise a caller could queue any amount of work by cancelling reads at the barrier.
      var _ = result.future.whenComplete((_, _) -> request.cancelled = true);
    }
    return result.future;
  }

  /// Completes with the caller of a call that has no operation.
  public CompletableFuture<Caller> authenticate(Envelope envelope) {
    var result = new CompletableFuture<Caller>();
    admit(
        envelope,
        Placement.AGENT,
        Admission.of(
            () -> result.complete(Objects.requireNonNull(envelope.caller)),
            result::completeExceptionally));
    return result;
  }

  /// Returns the caller of a query that would pass all stages up to the barrier without a wait;
  /// null for any other. A front end may then repeat an answer that it has from the same state.
  public @Nullable Caller immediateCaller(String secret, QueryOptions options) {
    ReadBarrier reads = engine().reads();
    try {
      return !reads.needsOtherServer()
              && reads.permitsStale(options)
              && tokens.load(secret).isDone()
          ? tokens.authenticate(secret)
          : null;
    } catch (ApiException _) {
      return null; // the query itself reports the reason
    }
  }

  /// @throws ApiException if the request names a datacenter that is unknown
  public void requireDatacenter(Envelope envelope) {
    routing.requireLocal(envelope);
  }

  /// Whether a request that names this datacenter is forwarded to another datacenter, which has
  /// tokens of its own.
  public boolean leavesDatacenter(String named, Forward forward) {
    return routing.leavesDatacenter(named, forward);
  }

  private boolean audit(Request request) {
    return await(request, request.envelope.audit.start());
  }

  private void limit(Envelope envelope) {
    String name = envelope.limitName;
    if (name != null && engine != null) {
      envelope.limitName = null;
      RequestLimit.Kind write =
          engine.reads().leads() ? RequestLimit.Kind.LEADER_WRITE : RequestLimit.Kind.WRITE;
      limit.admit(envelope.isWrite ? write : RequestLimit.Kind.READ, name, envelope.address.name());
    }
  }

  private boolean authenticate(Request request) {
    Envelope envelope = request.envelope;
    if (envelope.isCallerCurrent) {
      return true;
    }
    Caller known = envelope.known;
    if (known == null && envelope.forward == null && !envelope.hasRefreshedToken) {
      // The calls of agents get no refresh after a denial: see refreshesToken.
      envelope.hasRefreshedToken = true;
      if (!await(request, tokens.load(envelope.secret))) {
        return false;
      }
    }
    Caller caller = known != null ? known.current() : envelope.authenticate(tokens);
    envelope.caller = caller;
    envelope.guard.accept(caller);
    return true;
  }

  private Context validate(Request.Translated request) {
    request.envelope.audit.concerns(request.operation::resources);
    request.operation.validate();
    return engine()
        .context(
            Objects.requireNonNull(request.envelope.caller),
            request.envelope.secret,
            request.operation);
  }

  /// An early barrier, for an action whose permission or datacenter depends on stored data.
  private boolean awaitStoredData(Request.Translated request, Context context) {
    return request.freshness != null
        || !(request.operation instanceof Action<?> action && action.needsCurrentState(context))
        || passBarrier(request, QueryOptions.DEFAULT);
  }

  private boolean barrier(Request.Translated request) {
    return request.freshness != null
        || !request.operation.isQuery()
        || passBarrier(request, request.options);
  }

  private boolean passBarrier(Request.Translated request, QueryOptions options) {
    CompletableFuture<Freshness> passed =
        engine().reads().barrier(options, request.envelope.callerId());
    if (passed.state() != Future.State.SUCCESS) {
      return await(request, passed.thenAccept(request::passed));
    }
    request.passed(passed.resultNow());
    if (request.operation instanceof Read<?>) {
      return true;
    }
    serve(request); // an action runs on the state in which it was authorized
    return false;
  }

  /// Returns true if the future has succeeded. Otherwise the request starts again when it has.
  private boolean await(Request request, CompletableFuture<?> future) {
    if (future.state() == Future.State.SUCCESS) {
      return true;
    }
    resumeAfter(request, future);
    return false;
  }

  private void resumeAfter(Request request, CompletableFuture<?> future) {
    request.hasWaited = true;
    AsyncErrors.whenDone(future, (_, failure) -> resume(request, failure));
  }

  /// Continues a request on its executor.
  void resume(Request request, @Nullable Throwable failure) {
    request.envelope.execute(() -> {
      if (failure == null) {
        serve(request);
      } else {
        Throwable cause = AsyncErrors.cause(failure);
        fail(
            request,
            cause instanceof RuntimeException known && !(cause instanceof LogException)
                ? known
                : LogErrors.translate(cause));
      }
    });
  }

  /// Reports a failure without effect, unless a later or another leader, or the end of a
  /// reservation, may help.
  private void fail(Request request, RuntimeException failure) {
    Reservation reservation = ReservationWait.causeOf(failure);
    if (reservation != null) {
      resumeAfter(request, ReservationWait.start(reservation, engine().timers()));
      return;
    }
    if (failure instanceof ApiException error && routing.reroutes(request, error, this)) {
      return;
    }
    if (PermissionDeniedException.isDenial(failure)
        && !(failure instanceof PermissionDeniedException)) {
      request.envelope.audit.denied(); // the Caller has reported a missing permission
    }
    if (meter != null) {
      meter.failed(request.envelope, failure);
    }
    request.fail(routing.unlessUnconfirmed(request, failure));
  }

  /// A token may be newer than this agent's knowledge of it. The call of an agent waits for that
  /// only if it would wait at the barrier anyway.
  private boolean refreshesToken(Request request, ApiException error) {
    Envelope envelope = request.envelope;
    boolean isDenial = error.kind() == ErrorKind.FORBIDDEN;
    if (envelope.forward == null) {
      return isDenial
          && request instanceof Request.Translated query
          && query.freshness == null
          && query.operation.isQuery()
          && query.options.consistency() != Consistency.STALE
          && repeatsAfter(
              query,
              engine()
                  .reads()
                  .barrier(query.options, envelope.callerId())
                  .thenAccept(query::passed));
    }
    if (envelope.hasRefreshedToken || !(isDenial || routing.asksOthersAboutToken(request, error))) {
      return false;
    }
    envelope.hasRefreshedToken = true;
    return tokens
        .refresh(envelope.secret)
        .filter(refreshed -> repeatsAfter(request, refreshed.handle((_, _) -> true)))
        .isPresent();
  }

  private boolean repeatsAfter(Request request, CompletableFuture<?> future) {
    request.envelope.audit.retried();
    AsyncErrors.whenDone(future, (_, failure) -> resume(request, failure));
    return true;
  }

  Engine engine() {
    return Objects.requireNonNull(engine, "a client agent runs no operations");
  }
}
