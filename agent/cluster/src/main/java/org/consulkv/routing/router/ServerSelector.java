package org.consulkv.routing.router;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.RandomSource;
import org.jspecify.annotations.Nullable;

/// Chooses the order in which this agent calls the servers of a datacenter. Each agent has its own
/// random order, which distributes the load over all servers. It stays with the first server until
/// that fails or the order is shuffled, which saves connections.
///
/// A client agent of a small cluster that makes few calls starts with the leader instead (ADR
/// 0831). It has no load to distribute, and saves a hop for each write, linearizable read and
/// change. It moves only when it learns of another leader, and at a shuffle. A leader that has
/// failed a call is not preferred at the next few shuffles, because this agent may be unable to
/// reach it.
///
/// Read replicas come last, because they may be at another site. That does not apply while this
/// agent has failed to reach each voter since the last shuffle.
///
/// Threading: guarded by its own lock.
final class ServerSelector {
  /// The most agents of a cluster whose client agents prefer the leader.
  static final int SMALL_CLUSTER = 50;

  /// An agent with more calls between two shuffles keeps its random order until the next one.
  static final int MAX_QUIET_CALLS = 10_000;

  private static final int AVOIDED_SHUFFLES = 4;

  /// While no server has a leader, most queries are answered by the first one.
  private static final Duration SEARCH_PAUSE = Duration.ofSeconds(1);

  private final Supplier<List<ServerInfo>> servers;
  private final IntSupplier agents;
  private final RandomSource randomSource;
  private final List<String> order = new ArrayList<>();
  private final Set<String> unreachable = new HashSet<>();

  /// The last reported leader; null if there is none, or this agent does not prefer it.
  private @Nullable ServerInfo leader;

  private int avoidedShuffles;
  private long calls;
  private boolean isBusy;
  private OptionalLong failedSearchNanos = OptionalLong.empty();

  /// @param servers the servers of the datacenter, alive or not
  /// @param agents the number of agents in this datacenter
  ServerSelector(
      Supplier<List<ServerInfo>> servers, IntSupplier agents, RandomSource randomSource) {
    this.agents = agents;
    this.servers = servers;
    this.randomSource = randomSource;
  }

  /// A server with its address.
  record Choice(String id, InetSocketAddress address) {}

  /// The servers that are alive, in the order in which to call them.
  synchronized List<Choice> choices() {
    calls++;
    List<ServerInfo> all = servers.get();
    updateOrder(all);
    boolean votersFirst = false;
    for (ServerInfo server : all) {
      if (!server.alive()) {
        unreachable.remove(server.id()); // it gets another chance when it returns
      } else if (server.voter() && !unreachable.contains(server.id())) {
        votersFirst = true;
      }
    }

    List<Choice> choices = new ArrayList<>(order.size());
    int preferred = 0;
    for (String id : order) {
      for (ServerInfo server : all) {
        if (server.alive() && server.id().equals(id)) {
          int place = server.voter() || !votersFirst ? preferred++ : choices.size();
          choices.add(place, new Choice(id, server.address()));
        }
      }
    }
    return choices;
  }

  private void updateOrder(List<ServerInfo> all) {
    order.removeIf(id -> all.stream().noneMatch(server -> server.id().equals(id)));
    for (ServerInfo server : all) {
      if (!order.contains(server.id())) {
        order.add((int) randomSource.below(order.size() + 1L), server.id());
      }
    }
    Invariant.check(order.size() <= all.size(), "a server is twice in the order %s", order);
  }

  /// Moves a server that failed or was slow to the end.
  synchronized void failed(String id) {
    if (order.remove(id)) {
      order.add(id);
    }
    if (leader != null && leader.id().equals(id)) {
      avoidedShuffles = AVOIDED_SHUFFLES;
    }
  }

  /// Records whether a call has reached a server.
  synchronized void reached(String id, boolean isReached) {
    if (isReached) {
      unreachable.remove(id);
    } else {
      unreachable.add(id);
    }
  }

  /// Whether a query that a server has answered without a leader should ask the others.
  synchronized boolean maySearch(long nowNanos) {
    return failedSearchNanos.isEmpty()
        || nowNanos - failedSearchNanos.getAsLong() >= SEARCH_PAUSE.toNanos();
  }

  synchronized void foundNoLeader(long nowNanos) {
    failedSearchNanos = OptionalLong.of(nowNanos);
  }

  /// Moves a server to the front that has a leader, unlike those before it.
  synchronized void foundLeaderAt(String id) {
    if (order.remove(id)) {
      order.addFirst(id);
    }
  }

  /// Moves the leader to the front if this agent prefers it, unless it was reported before.
  synchronized void leaderReported(Predicate<ServerInfo> isLeader) {
    if (prefersLeader() && (leader == null || !isLeader.test(leader))) {
      servers.get().stream().filter(isLeader).findAny().ifPresent(this::prefer);
    }
  }

  private boolean prefersLeader() {
    return !isBusy && agents.getAsInt() <= SMALL_CLUSTER;
  }

  private void prefer(ServerInfo server) {
    leader = server;
    avoidedShuffles = 0;
    updateOrder(servers.get());
    order.remove(server.id());
    order.addFirst(server.id());
  }

  /// Chooses a new order.
  synchronized void shuffle() {
    isBusy = calls > MAX_QUIET_CALLS;
    calls = 0;
    unreachable.clear();
    for (int i = order.size() - 1; i > 0; i--) {
      int other = (int) randomSource.below(i + 1L);
      String moved = order.get(i);
      order.set(i, order.get(other));
      order.set(other, moved);
    }
    if (leader == null || !prefersLeader()) {
      leader = null;
    } else if (--avoidedShuffles < 0) {
      prefer(leader);
    }
  }
}
