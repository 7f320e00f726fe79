package org.consulkv.membership.pool;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.base.collection.HashTables;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;

/// The server directory, updated by the events of the gossip pools.
///
/// Threading: thread-safe; one lock guards the maps, and is not held while listeners run.
final class GossipServerDirectory implements ServerDirectory {
  private final String datacenter;
  private final SortedMap<String, ServerInfo> lan = new TreeMap<>();
  private final SortedMap<String, ServerInfo> wan = new TreeMap<>();
  private final SortedMap<String, InetSocketAddress> ofConsul = new TreeMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  GossipServerDirectory(String datacenter) {
    this.datacenter = datacenter;
  }

  void onPoolEvent(PoolEvent event, boolean inWan) {
    boolean changed =
        switch (event) {
          case PoolEvent.Joined(var member) -> put(member, inWan);
          case PoolEvent.Left(var member) -> put(member, inWan);
          case PoolEvent.Failed(var member) -> put(member, inWan);
          case PoolEvent.Updated(var member) -> put(member, inWan);
          case PoolEvent.Reaped(var member) -> remove(member.name(), inWan);
          case PoolEvent.User _,
              PoolEvent.QueryReceived _,
              PoolEvent.NameLost _,
              PoolEvent.UnknownLeft _ ->
              false;
        };
    if (changed) {
      listeners.forEach(Runnable::run);
    }
  }

  private boolean put(Member member, boolean inWan) {
    Optional<ServerInfo> server = MemberTags.server(member, inWan);
    synchronized (this) {
      if (!inWan) {
        ofConsul.compute(member.name(), (_, _) -> MemberTags.foreignServer(member).orElse(null));
      }
      if (server.isEmpty()) {
        return (inWan ? wan : lan).remove(member.name()) != null;
      }
      ServerInfo old = (inWan ? wan : lan).put(member.name(), server.get());
      return old == null || !old.equals(server.get());
    }
  }

  private synchronized boolean remove(String name, boolean inWan) {
    if (!inWan) {
      ofConsul.remove(name);
    }
    return (inWan ? wan : lan).remove(name) != null;
  }

  synchronized Map<String, InetSocketAddress> consulServers() {
    return HashTables.copyOf(ofConsul);
  }

  @Override
  public synchronized List<ServerInfo> servers() {
    return List.copyOf(lan.values());
  }

  @Override
  public synchronized List<ServerInfo> servers(String name) {
    if (name.equals(datacenter)) {
      return servers();
    }
    return wan.values().stream().filter(server -> server.datacenter().equals(name)).toList();
  }

  @Override
  public synchronized List<String> datacenters() {
    TreeSet<String> all = new TreeSet<>();
    all.add(datacenter);
    wan.values().forEach(server -> all.add(server.datacenter()));
    return new ArrayList<>(all);
  }

  @Override
  public synchronized Optional<ServerInfo> byId(String id) {
    Optional<ServerInfo> found = Optional.empty();
    for (ServerInfo server : lan.values()) {
      if (server.id().equals(id) && (server.alive() || found.isEmpty())) {
        found = Optional.of(server);
      }
    }
    return found;
  }

  @Override
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }
}
