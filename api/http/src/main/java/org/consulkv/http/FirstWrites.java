package org.consulkv.http;

import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.route.ApiRequest;

/// Keeps the order of the writes that wait for the build of the [LazyRoutes].
///
/// On a busy machine that build takes seconds, and blocks each event loop that needs it. Afterwards
/// the loops continue in any order, so a deregistration could pass its registration before either
/// has reached the `WriteOrder`. Each such write therefore takes a place before it looks for its
/// route, and starts after those with earlier places.
///
/// Threading: thread-safe; guarded by its own monitor.
final class FirstWrites {
  /// Completes when all writes with a place have started or given it up.
  private CompletableFuture<Void> all = CompletableFuture.completedFuture(null);

  /// Threading: confined to the event loop of its request.
  static final class Place {
    private final CompletableFuture<Void> earlier;
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private boolean hasRequest;

    private Place(CompletableFuture<Void> earlier) {
      this.earlier = earlier;
    }

    void startInTurn(ApiRequest request, Runnable start) {
      hasRequest = true;
      request.follow(
          earlier,
          _ -> {
            try {
              start.run();
            } finally {
              left.complete(null);
            }
          });
    }

    /// Leaves the place unless the request is complete after the loop has polled its sockets again.
    /// So a client that sends no body delays no other client.
    void leaveIfIncomplete(EventLoop loop) {
      Runnable test =
          () -> {
            if (!hasRequest) {
              left.complete(null);
            }
          };
      loop.execute(() -> {
        var _ = loop.schedule(test, 0, TimeUnit.NANOSECONDS);
      });
    }
  }

  synchronized Place enter() {
    var place = new Place(all);
    all = CompletableFuture.allOf(all, place.left);
    return place;
  }
}
