package org.consulkv.gossip.net;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.gossip.swim.Address;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Joins a pool: exchanges state with some of its members, one after the other.
///
/// Threading: confined to the gossip loop.
@SuppressWarnings("FutureReturnValueIgnored") // Failures are collected.
final class PoolJoin {
  private static final Logger LOG = LoggerFactory.getLogger(PoolJoin.class);

  private final GossipLoop loop;
  private final List<Address> remaining;
  private final boolean ignoreOld;

  /// The names of the members to rejoin, of which one suffices; empty to join all addresses.
  private final Map<Address, String> previousNames;

  private final List<String> failures = new ArrayList<>();
  private final CompletableFuture<Integer> result = new CompletableFuture<>();
  private @Nullable Throwable lastFailure;
  private int reached;

  private PoolJoin(
      GossipLoop loop,
      Collection<Address> addresses,
      boolean ignoreOld,
      Map<Address, String> previousNames) {
    this.loop = loop;
    remaining = new ArrayList<>(addresses);
    this.ignoreOld = ignoreOld;
    this.previousNames = previousNames;
  }

  /// Joins the pools of all addresses.
  ///
  /// @param ignoreOld whether to ignore events and queries from before the exchange
  /// @return the number of members that were reached; fails with an [IOException] if there is none
  static CompletableFuture<Integer> join(
      GossipLoop loop, List<Address> addresses, boolean ignoreOld) {
    PoolJoin join = new PoolJoin(loop, addresses, ignoreOld, Map.of());
    join.next();
    return join.result;
  }

  /// Rejoins the pool after a restart, through any member that was alive before.
  ///
  /// @param alive the addresses of these members by name
  /// @return whether a member answered
  static CompletableFuture<Boolean> rejoin(
      GossipLoop loop, Map<String, Address> alive, RandomSource randomSource) {
    Map<Address, String> names = new HashMap<>();
    alive.forEach((name, address) -> names.put(address, name));
    PoolJoin join = new PoolJoin(loop, shuffled(names.keySet(), randomSource), true, names);
    join.next();
    return join.result.handle((_, failure) -> {
      if (failure != null && !alive.isEmpty()) {
        LOG.warn("serf: Failed to re-join any previously known node");
      }
      return failure == null;
    });
  }

  /// Members that restart together know the same others, and must not all turn to the same one.
  static List<Address> shuffled(Collection<Address> addresses, RandomSource randomSource) {
    List<Address> order = new ArrayList<>(addresses);
    for (int i = order.size() - 1; i > 0; i--) {
      Collections.swap(order, i, (int) randomSource.below(i + 1L));
    }
    return order;
  }

  private void next() {
    if (remaining.isEmpty() || (reached > 0 && !previousNames.isEmpty())) {
      finish();
      return;
    }
    Address next = remaining.removeFirst();
    logRejoin("serf: attempting re-join to previously known node", next);
    AsyncErrors.whenDone(
        loop.exchangeState(next, true, ignoreOld),
        (_, failure) -> {
          if (failure == null) {
            reached++;
            logRejoin("serf: re-joined to previously known node", next);
          } else {
            lastFailure = AsyncErrors.cause(failure);
            failures.add("Failed to join " + next.host() + ": " + GossipLoop.reason(failure));
          }
          next();
        });
  }

  private void logRejoin(String message, Address address) {
    String name = previousNames.get(address);
    if (name != null) {
      LOG.atInfo().addKeyValue("node", name).addKeyValue("address", address).log(message);
    }
  }

  private void finish() {
    if (reached > 0) {
      loop.joined();
      result.complete(reached);
    } else {
      result.completeExceptionally(new IOException(String.join("; ", failures), lastFailure));
    }
  }
}
