package org.consulkv.dns.listener;

import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.dns.limit.DnsLimits;

/// Limits the questions that wait for other servers. Each destination has its own limit, so that
/// questions about a datacenter that hangs do not displace the others.
///
/// Threading: confined to its event loop.
final class WaitingQuestions {
  /// The destination of questions that need only the servers of this datacenter.
  static final String LOCAL = "";

  /// The destination of prepared queries, which can fail over to any datacenter. No datacenter has
  /// this name.
  static final String QUERIES = ".";

  private final EventLoop loop;
  private final Map<String, Integer> byDestination = new HashMap<>();
  private int nonLocal;

  WaitingQuestions(EventLoop loop) {
    this.loop = loop;
  }

  /// Starts a call unless too many are waiting, and passes its completed future to `then` on the
  /// event loop.
  ///
  /// @param destination [#LOCAL], [#QUERIES] or the name of another datacenter
  /// @return false if too many are waiting
  <T> boolean await(
      String destination,
      Supplier<CompletableFuture<T>> call,
      Consumer<CompletableFuture<T>> then) {
    if (byDestination.getOrDefault(destination, 0) >= DnsLimits.RECURSIONS
        || (!destination.equals(LOCAL) && nonLocal >= DnsLimits.REMOTE_QUESTIONS)) {
      return false;
    }
    CompletableFuture<T> answer = call.get();
    count(destination, 1);
    var _ =
        answer.whenComplete((_, _) ->
            loop.execute(() -> {
              count(destination, -1);
              then.accept(answer);
            }));
    return true;
  }

  private void count(String destination, int change) {
    byDestination.merge(destination, change, (a, b) -> a + b == 0 ? null : a + b);
    nonLocal += destination.equals(LOCAL) ? 0 : change;
  }
}
