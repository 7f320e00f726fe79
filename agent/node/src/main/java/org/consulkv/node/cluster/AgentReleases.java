package org.consulkv.node.cluster;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.PoolEvent;
import org.jspecify.annotations.Nullable;

/// Infers the release of a calling client agent of Consul from the LAN pool, because calls carry
/// none (ADR 0701). In doubt, the answer is the older release.
///
/// Threading: thread-safe. Its lock guards the members; readers share an immutable summary.
public final class AgentReleases {
  /// Older than every release, so its agents are assumed to know no newer field.
  public static final ConsulRelease UNKNOWN = new ConsulRelease(0, 0, 0);

  private final Map<String, Client> clients = new HashMap<>();

  /// Null after a change, until the next call needs it.
  private volatile @Nullable Summary summary;

  private record Client(InetAddress address, ConsulRelease release, boolean alive) {}

  private record Summary(Map<InetAddress, ConsulRelease> byAddress, ConsulRelease oldest) {}

  /// Returns the oldest release among the agents that are alive at an address. Without one, it is
  /// the oldest among those that are alive anywhere, and those that were last seen at the address.
  ///
  /// @param ip any text; one that is no IP address matches no agent
  public ConsulRelease at(String ip) {
    Summary known = summary;
    if (known == null) {
      known = summarize();
    }
    return known.byAddress.isEmpty()
        ? known.oldest
        : address(ip).map(known.byAddress::get).orElse(known.oldest);
  }

  private static Optional<InetAddress> address(String ip) {
    try {
      return Optional.of(InetAddress.ofLiteral(ip));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  void onPoolEvent(PoolEvent event) {
    switch (event) {
      case PoolEvent.Joined(var member) -> put(member);
      case PoolEvent.Left(var member) -> put(member);
      case PoolEvent.Failed(var member) -> put(member);
      case PoolEvent.Updated(var member) -> put(member);
      case PoolEvent.Reaped(var member) -> remove(member);
      case PoolEvent.User _,
          PoolEvent.QueryReceived _,
          PoolEvent.NameLost _,
          PoolEvent.UnknownLeft _ -> {}
    }
  }

  private synchronized void put(Member member) {
    if (!MemberTags.isClient(member.tags()) || !MemberTags.isForeign(member.tags())) {
      remove(member);
      return;
    }
    clients.put(
        member.name(),
        new Client(
            member.address().toSocketAddress().getAddress(),
            ConsulRelease.parse(member.tags().getOrDefault("build", "")).orElse(UNKNOWN),
            member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.LEAVING));
    summary = null;
  }

  private synchronized void remove(Member member) {
    if (clients.remove(member.name()) != null) {
      summary = null;
    }
  }

  private synchronized Summary summarize() {
    Summary current = summary;
    if (current != null) {
      return current;
    }
    Map<InetAddress, ConsulRelease> alive = new HashMap<>();
    Map<InetAddress, ConsulRelease> byAddress = new HashMap<>();
    for (Client client : clients.values()) {
      (client.alive ? alive : byAddress)
          .merge(client.address, client.release, AgentReleases::older);
    }
    ConsulRelease oldest = alive.values().stream().min(Comparator.naturalOrder()).orElse(UNKNOWN);
    byAddress.replaceAll((_, release) -> older(release, oldest));
    byAddress.putAll(alive);
    var made = new Summary(byAddress, oldest);
    summary = made;
    return made;
  }

  private static ConsulRelease older(ConsulRelease one, ConsulRelease other) {
    return one.isAtLeast(other) ? other : one;
  }
}
