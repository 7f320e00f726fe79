package org.consulkv.routing.retry;

import static java.util.concurrent.CompletableFuture.supplyAsync;

import java.io.InputStream;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.RoutedCall.Trait;
import org.consulkv.routing.router.Router;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.state.acl.Role;
import org.jspecify.annotations.Nullable;

/// A request that is no operation, and so never runs on this agent.
///
/// Threading: as its [RetryLoop].
public final class DirectCall<R> implements Routable {
  private final CompletableFuture<R> result = new CompletableFuture<>();
  private final RetryLoop loop;
  private final long startNanos;
  private final Role role;
  private final boolean holds;
  private final Destination destination;
  private final RoutedCall call;

  /// @param send makes one call, and gets the function that turns its result into an answer
  private DirectCall(
      Router router,
      Role role,
      boolean holds,
      Destination destination,
      Function<Function<R, Answer>, RoutedCall> send) {
    startNanos = router.nanos();
    this.role = role;
    this.holds = holds;
    this.destination = destination;
    call = send.apply(value -> new Answer(false, false, () -> result.complete(value)));
    loop = new RetryLoop(router, this, null);
  }

  /// Calls an idempotent method.
  ///
  /// @param holds as [Routable#holds]
  public static CompletableFuture<Bytes> send(
      Router router,
      Destination destination,
      boolean holds,
      String method,
      Bytes request,
      Duration timeout) {
    Function<Function<Bytes, Answer>, RoutedCall> send =
        answer ->
            new RoutedCall(
                Set.of(Trait.IDEMPOTENT), timeout, hop -> hop.call(method, request, answer));
    return new DirectCall<>(router, Role.FIRST, holds, destination, send).start();
  }

  /// Sends a request of any length, and completes with the stream of the response.
  ///
  /// @param mayBlock runs each exchange
  public static CompletableFuture<InputStream> stream(
      Router router,
      Role role,
      Destination destination,
      StreamedRequest request,
      Executor mayBlock) {
    Function<Function<InputStream, Answer>, RoutedCall> send =
        answer ->
            new RoutedCall(
                Set.of(),
                RpcClient.HELD,
                hop -> supplyAsync(() -> request.exchange(hop), mayBlock).thenApply(answer));
    return new DirectCall<>(router, role, true, destination, send).start();
  }

  private CompletableFuture<R> start() {
    loop.redirected(Redirect.to(destination));
    return result;
  }

  @Override
  public Role role() {
    return role;
  }

  @Override
  public boolean holds() {
    return holds;
  }

  @Override
  public long sinceNanos() {
    return startNanos;
  }

  @Override
  public CallerId caller() {
    return CallerId.SYSTEM;
  }

  @Override
  public void runHere(@Nullable WriteAttempt attempt, boolean readsHere) {
    loop.redirected(Redirect.to(destination));
  }

  @Override
  public RoutedCall callTo(Destination same) {
    return call;
  }

  @Override
  public void fail(Throwable failure) {
    result.completeExceptionally(failure);
  }
}
