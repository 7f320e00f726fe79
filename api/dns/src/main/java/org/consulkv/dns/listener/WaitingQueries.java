package org.consulkv.dns.listener;

import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.lookup.Topic;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.AsyncErrors;

/// Limits the queries that wait for other servers. Each destination has its own limit, so that
/// queries about a datacenter that hangs do not displace the others. Senders share each limit.
///
/// Threading: confined to its event loop.
final class WaitingQueries {
  /// The destination of queries that need only the servers of this datacenter.
  static final String LOCAL = "";

  /// The destination of prepared queries, which can fail over to any datacenter. No datacenter has
  /// this name.
  static final String QUERIES = ".";

  private final EventLoop loop;
  private final Map<String, Account> byDestination = new HashMap<>();
  private final Account nonLocal = Account.ofSlots(DnsLimits.REMOTE_QUERIES);

  WaitingQueries(EventLoop loop) {
    this.loop = loop;
  }

  /// Names the servers that an answer may depend on.
  static String destination(Topic topic) {
    return topic.datacenter().isEmpty() && topic.query().isPresent() ? QUERIES : topic.datacenter();
  }

  /// Starts a call unless too many are waiting, and passes its completed future to `then` on the
  /// event loop.
  ///
  /// @param destination [#LOCAL], [#QUERIES] or the name of another datacenter
  /// @return false if too many are waiting
  <T> boolean await(
      CallerId sender,
      String destination,
      Supplier<CompletableFuture<T>> call,
      Consumer<CompletableFuture<T>> then) {
    if (!reserve(sender, destination)) {
      return false;
    }
    CompletableFuture<T> answer = AsyncErrors.attempt(call);
    var _ =
        answer.whenComplete((_, _) ->
            loop.execute(() -> {
              release(sender, destination);
              then.accept(answer);
            }));
    return true;
  }

  private boolean reserve(CallerId sender, String destination) {
    boolean isLocal = destination.equals(LOCAL);
    if (!isLocal && !nonLocal.tryReserve(sender, 1)) {
      return false;
    }
    boolean reserved =
        byDestination
            .computeIfAbsent(destination, _ -> Account.ofSlots(DnsLimits.RECURSIONS))
            .tryReserve(sender, 1);
    if (!reserved && !isLocal) {
      nonLocal.release(sender, 1);
    }
    return reserved;
  }

  private void release(CallerId sender, String destination) {
    Account places = Objects.requireNonNull(byDestination.get(destination));
    places.release(sender, 1);
    if (!destination.equals(LOCAL)) {
      nonLocal.release(sender, 1);
      if (places.usedBytes() == 0) {
        byDestination.remove(destination); // clients choose the names
      }
    }
  }
}
