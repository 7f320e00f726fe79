package org.consulkv.node.router;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Admission;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Forward;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.operation.Placement;
import org.jspecify.annotations.Nullable;

/// Lets the gateway send the call of an agent to the leader.
///
/// Threading: thread-safe.
public final class CallForward<T extends @Nullable Object> implements Forward {
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private final Router router;
  private final @Nullable Supplier<RoutedCall> call;
  private final Function<Bytes, CompletableFuture<T>> decode;

  private CallForward(
      Router router,
      @Nullable Supplier<RoutedCall> call,
      Function<Bytes, CompletableFuture<T>> decode) {
    this.router = router;
    this.call = call;
    this.decode = decode;
  }

  /// Runs `here` if this server is the leader, and otherwise sends a call to the leader. The token
  /// is left to the operation that `here` runs.
  ///
  /// @param call null if the call was forwarded already, and must fail on a follower
  /// @param decode reads the leader's response
  public static <T extends @Nullable Object> CompletableFuture<T> onLeader(
      Gateway gateway,
      Envelope envelope,
      Router router,
      @Nullable Supplier<RoutedCall> call,
      Function<Bytes, CompletableFuture<T>> decode,
      Supplier<CompletableFuture<T>> here) {
    var forward = new CallForward<>(router, call, decode);
    gateway.admit(
        envelope.ignoringToken(true).forwardedBy(forward),
        Admission.of(
            Placement.LEADER,
            _ -> forward.complete(AsyncErrors.attempt(here)),
            forward.result::completeExceptionally));
    return forward.result;
  }

  private void complete(CompletableFuture<T> outcome) {
    AsyncErrors.whenDone(
        outcome,
        (value, failure) -> {
          if (failure == null) {
            result.complete(value);
          } else {
            result.completeExceptionally(failure);
          }
        });
  }

  @Override
  public void toLeader(Runnable here) {
    if (call == null) {
      throw new ApiException(ErrorKind.NO_LEADER, "not the leader");
    }
    var _ =
        router
            .toLeader(call.get())
            .thenAccept(
                answer -> answer.ifPresentOrElse(bytes -> complete(decode.apply(bytes)), here))
            .exceptionally(failure -> {
              result.completeExceptionally(failure);
              return null;
            });
  }

  /// The calling agent repeats its call.
  @Override
  public boolean retry(Runnable here) {
    return false;
  }
}
