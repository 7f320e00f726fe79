package org.consulkv.routing.router;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// A request in the form in which it goes to other agents.
///
/// @param timeout for the answer to one call
/// @param transport encodes, sends and decodes
public record RoutedCall(Set<Trait> traits, Duration timeout, Transport transport) {
  public enum Trait {
    /// It may be repeated after a lost answer.
    IDEMPOTENT,
    /// It changes nothing, so it may also move to another server while it runs.
    QUERY,
    /// It waits for a change, or for a lock. It may be repeated.
    BLOCKS,
    /// Its server may wait for another datacenter before it answers.
    INDIRECT
  }

  /// Threading: called on any thread, which it must not block.
  public interface Transport {
    /// Makes one call. Completing the future from outside must cancel it.
    ///
    /// @return fails with an [RpcException], or with an `ApiException` that ends the request
    CompletableFuture<Answer> send(Hop hop);
  }

  /// One call to another agent.
  ///
  /// @param timeout also the deadline for that agent
  /// @param attempt null unless it is a retryable write
  /// @param isRepetition whether the request was sent before, so that a query may wait less
  /// @param onSent receives the future of the transport, through which the loop abandons the call
  public record Hop(
      RpcClient rpc,
      InetSocketAddress receiver,
      Duration timeout,
      @Nullable WriteAttempt attempt,
      boolean isRepetition,
      Consumer<Future<?>> onSent) {
    public CompletableFuture<Answer> call(
        String method, Bytes request, Function<Bytes, Answer> decoder) {
      CompletableFuture<Bytes> reply = rpc.call(receiver, method, request, timeout);
      onSent.accept(reply);
      return AsyncErrors.cancelling(reply, reply.thenApply(decoder));
    }
  }

  /// The reply of another agent.
  ///
  /// @param isLeaderless whether it is from a server that has lost its leader, so that another
  ///   server may have a better one
  /// @param isDueAtOnce whether the server had no reason to wait. If it was still slow, later calls
  ///   prefer another one
  /// @param isOverload whether the server has refused to admit the request
  /// @param delivery passes it to the caller. It may throw the error that the reply reports
  public record Answer(
      boolean isLeaderless, boolean isDueAtOnce, boolean isOverload, Runnable delivery) {
    public Answer(boolean isLeaderless, boolean isDueAtOnce, Runnable delivery) {
      this(isLeaderless, isDueAtOnce, false, delivery);
    }
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }
}
