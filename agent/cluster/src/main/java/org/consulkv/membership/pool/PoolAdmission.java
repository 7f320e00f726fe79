package org.consulkv.membership.pool;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.FoldedName;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.address.IpAddresses;
import org.consulkv.gossip.net.PoolConfig.MemberAdmission;
import org.consulkv.gossip.net.StateOffer;
import org.consulkv.gossip.serf.TagCodec;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.jspecify.annotations.Nullable;

/// Decides which members may join a pool. Members without tags may join the LAN pool: these are
/// other programs that use the protocol, such as Serf.
///
/// Threading: thread-safe.
final class PoolAdmission implements MemberAdmission {
  /// Limits the memory of a member. Agents have about 20 tags.
  private static final int MAX_TAGS = 48;

  private final String datacenter;
  private final boolean wan;
  private final @Nullable ClusterBinding binding;
  private final List<String> networks;

  /// @param binding null for the WAN pool
  PoolAdmission(AgentConfig config, boolean wan, @Nullable ClusterBinding binding) {
    this.wan = wan;
    this.binding = binding;
    datacenter = config.node().datacenter();
    networks = (wan ? config.gossip().wan() : config.gossip().lan()).allowedCidrs();
  }

  @Override
  public Optional<String> refusalReason(Node node) {
    if (!isAllowed(node.address())) {
      return Optional.of(
          "Member '" + node.name() + "' has address " + node.address().host() + ", not allowed");
    }
    Map<String, String> tags = TagCodec.decode(node.meta());
    if (tags.size() > MAX_TAGS) {
      return Optional.of("Member '" + node.name() + "' has more than " + MAX_TAGS + " tags");
    }
    if (wan) {
      return MemberTags.isServer(tags)
          ? Optional.empty()
          : Optional.of("Member '" + node.name() + "' is not a server");
    }
    String memberDatacenter = tags.getOrDefault("dc", datacenter);
    return memberDatacenter.equals(datacenter)
        ? Optional.empty()
        : Optional.of(
            "Member '" + node.name() + "' part of wrong datacenter '" + memberDatacenter + "'");
  }

  @Override
  public boolean admits(Node node) {
    return refusalReason(node).isEmpty() && (binding == null || binding.screen(node));
  }

  @Override
  public CompletableFuture<StateOffer.Verdict> review(StateOffer offer) {
    return binding == null ? MemberAdmission.super.review(offer) : binding.review(offer);
  }

  @Override
  public CompletableFuture<Boolean> mayRejoin() {
    return binding == null ? MemberAdmission.super.mayRejoin() : binding.mayRejoin();
  }

  /// Node ids are unique within a datacenter.
  @Override
  public String id(Node node) {
    Map<String, String> tags = TagCodec.decode(node.meta());
    String id = FoldedName.fold(tags.getOrDefault("id", ""));
    return wan && !id.isEmpty() ? id + "." + tags.get("dc") : id;
  }

  private boolean isAllowed(Address address) {
    if (networks.isEmpty()) {
      return true;
    }
    try {
      InetAddress ip = InetAddress.getByAddress(address.ip().toArray());
      return networks.stream().anyMatch(network -> IpAddresses.contains(network, ip));
    } catch (UnknownHostException _) {
      return false;
    }
  }
}
