package org.consulkv.routing.retry;

import static java.util.concurrent.CompletableFuture.supplyAsync;

import java.io.InputStream;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.RoutedCall.Trait;
import org.consulkv.routing.router.RoutedCall.Transport;
import org.consulkv.routing.router.Router;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.state.acl.Role;
import org.jspecify.annotations.Nullable;

/// Bytes or a stream for a method of the servers, as the front end of a [RetryLoop]. It is no
/// operation, and so never runs on this agent.
///
/// Threading: as its [RetryLoop].
public final class RawRequest implements Routable {
  private final RetryLoop loop;
  private final long startNanos;
  private final Role role;
  private final boolean holds;
  private final Destination destination;
  private final RoutedCall call;
  private final CompletableFuture<?> result;

  private RawRequest(
      Router router,
      Role role,
      boolean holds,
      Destination destination,
      RoutedCall call,
      CompletableFuture<?> result) {
    startNanos = router.nanos();
    this.role = role;
    this.holds = holds;
    this.destination = destination;
    this.call = call;
    this.result = result;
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
    var result = new CompletableFuture<Bytes>();
    Transport transport = hop -> hop.call(method, request, reply -> answer(result, reply));
    var call = new RoutedCall(Set.of(Trait.IDEMPOTENT), timeout, transport);
    new RawRequest(router, Role.FIRST, holds, destination, call, result).runHere(null, false);
    return result;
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
    var result = new CompletableFuture<InputStream>();
    Transport transport = hop -> supplyAsync(() -> answer(result, request.exchange(hop)), mayBlock);
    var call = new RoutedCall(Set.of(), RpcClient.HELD, transport);
    new RawRequest(router, role, true, destination, call, result).runHere(null, false);
    return result;
  }

  private static <R> Answer answer(CompletableFuture<R> result, R reply) {
    return new Answer(false, false, () -> result.complete(reply));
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
