package org.consulkv.routing.router;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.RandomSource;

/// Chooses the order in which this agent calls the servers of a datacenter. Each agent has its own
/// random order, which distributes the load over all servers. It stays with the first server until
/// that fails or the order is shuffled, which saves connections.
///
/// Threading: guarded by its own lock.
final class ServerSelector {
  private final Supplier<List<ServerInfo>> servers;
  private final RandomSource randomSource;
  private final List<String> order = new ArrayList<>();

  /// @param servers the servers of the datacenter, alive or not
  ServerSelector(Supplier<List<ServerInfo>> servers, RandomSource randomSource) {
    this.servers = servers;
    this.randomSource = randomSource;
  }

  /// A server with its address.
  record Choice(String id, InetSocketAddress address) {}

  /// The servers that are alive, in the order in which to call them.
  synchronized List<Choice> choices() {
    List<ServerInfo> all = servers.get();
    updateOrder(all);
    List<Choice> choices = new ArrayList<>(order.size());
    for (String id : order) {
      for (ServerInfo server : all) {
        if (server.alive() && server.id().equals(id)) {
          choices.add(new Choice(id, server.address()));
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
  }

  /// Moves a server that failed or was slow to the end.
  synchronized void failed(String id) {
    if (order.remove(id)) {
      order.add(id);
    }
  }

  /// Chooses a new order.
  synchronized void shuffle() {
    for (int i = order.size() - 1; i > 0; i--) {
      int other = (int) randomSource.below(i + 1L);
      String moved = order.get(i);
      order.set(i, order.get(other));
      order.set(other, moved);
    }
  }
}
