package org.consulkv.membership.pool;

import static java.util.stream.Collectors.toUnmodifiableMap;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.PoolEvent;
import org.jspecify.annotations.Nullable;

/// Infers the release of a calling client agent of Consul from the LAN pool, because calls carry
/// none (ADR 0701). If a release is uncertain, the older one is assumed.
///
/// Threading: thread-safe. Its lock guards the members; readers share an immutable summary.
public final class AgentReleases {
  /// Older than every release, so its agents are assumed to know no newer field.
  public static final ConsulRelease UNKNOWN = new ConsulRelease(0, 0, 0);

  private final Map<String, Client> clients = new HashMap<>();

  /// Null after a change, until the next call needs it.
  private volatile @Nullable Map<InetAddress, ConsulRelease> summary;

  private record Client(InetAddress address, ConsulRelease release) {}

  /// Returns the oldest release among the agents that are alive at an address, or else [#UNKNOWN].
  /// Other agents prove nothing: an old one can call before gossip has reported its join.
  ///
  /// @param ip any text; one that is no IP address matches no agent
  public ConsulRelease at(String ip) {
    Map<InetAddress, ConsulRelease> known = summary;
    if (known == null) {
      known = summarize();
    }
    return known.isEmpty() ? UNKNOWN : address(ip).map(known::get).orElse(UNKNOWN);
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
    boolean alive =
        member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.LEAVING;
    if (!alive || !MemberTags.isClient(member.tags()) || !MemberTags.isForeign(member.tags())) {
      remove(member);
      return;
    }
    clients.put(
        member.name(),
        new Client(
            member.address().toSocketAddress().getAddress(),
            ConsulRelease.parse(member.tags().getOrDefault("build", "")).orElse(UNKNOWN)));
    summary = null;
  }

  private synchronized void remove(Member member) {
    if (clients.remove(member.name()) != null) {
      summary = null;
    }
  }

  private synchronized Map<InetAddress, ConsulRelease> summarize() {
    Map<InetAddress, ConsulRelease> byAddress = summary;
    if (byAddress == null) {
      byAddress =
          clients.values().stream()
              .collect(toUnmodifiableMap(Client::address, Client::release, AgentReleases::older));
      summary = byAddress;
    }
    return byAddress;
  }

  private static ConsulRelease older(ConsulRelease one, ConsulRelease other) {
    return one.isAtLeast(other) ? other : one;
  }
}
