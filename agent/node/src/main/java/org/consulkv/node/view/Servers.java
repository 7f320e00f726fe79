package org.consulkv.node.view;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;

/// The servers of this datacenter, as far as views need them.
///
/// Threading: thread-safe.
public interface Servers {
  /// Calls each server at most once, until one answers. Cancelling the future cancels the call.
  CompletableFuture<Bytes> call(String method, Bytes request, Duration timeout);

  /// False from a call that reached no server until one that does.
  boolean areInReach();

  /// The number of writes that this agent has completed.
  long writes();

  /// The number of agents that share them.
  int agents();

  static Servers of(Router router, IntSupplier agents) {
    return new Servers() {
      @Override
      public CompletableFuture<Bytes> call(String method, Bytes request, Duration timeout) {
        return router.toServer(
            new RoutedCall(method, request, true, timeout, router.nanos()).withoutWaiting());
      }

      @Override
      public boolean areInReach() {
        return router.serversInReach();
      }

      @Override
      public long writes() {
        return router.writes();
      }

      @Override
      public int agents() {
        return agents.getAsInt();
      }
    };
  }
}
