package org.consulkv.membership.pool;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.cluster.GossipConfig;
import org.consulkv.config.cluster.GossipTimings;
import org.consulkv.gossip.net.PoolConfig;
import org.consulkv.gossip.net.PoolConfig.EncryptionMode;
import org.consulkv.gossip.net.PoolConfig.MemberAdmission;
import org.consulkv.gossip.serf.SerfConfig;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.SwimConfig;

/// Creates the settings of a gossip pool from the configuration.
final class PoolSettings {
  /// The protocol versions that Consul's agents report.
  static final ProtocolVersions VERSIONS = new ProtocolVersions(1, 5, 2, 2, 5, 4);

  private static final Duration LAN_STREAM = Duration.ofSeconds(10);
  private static final Duration WAN_STREAM = Duration.ofSeconds(30);

  private PoolSettings() {}

  /// This agent's name in the pool.
  static String name(AgentConfig config, boolean wan) {
    String name = config.node().name();
    return wan ? name + "." + config.node().datacenter() : name;
  }

  /// This agent's advertised address in the pool.
  static Address advertised(AgentConfig config, boolean wan) {
    return wan
        ? Address.of(config.addresses().advertiseWan(), config.ports().serfWan())
        : Address.of(config.addresses().advertise(), config.ports().serfLan());
  }

  /// @param admission decides which members may join
  /// @param directory for the pool's snapshot file; empty in dev mode
  static PoolConfig of(
      AgentConfig config,
      Map<String, String> tags,
      Optional<Path> directory,
      MemberAdmission admission,
      boolean wan) {
    GossipConfig.Pool pool = wan ? config.gossip().wan() : config.gossip().lan();
    String host = wan ? config.addresses().serfWan() : config.addresses().serfLan();
    int port = wan ? config.ports().serfWan() : config.ports().serfLan();
    Optional<Path> snapshot =
        directory.map(
            path -> path.resolve("serf").resolve(wan ? "remote.snapshot" : "local.snapshot"));
    return new PoolConfig(
        serf(pool, wan),
        name(config, wan),
        new InetSocketAddress(host, port),
        advertised(config, wan),
        tags,
        VERSIONS,
        true,
        new EncryptionMode(
            config.gossip().encrypt().verifyIncoming(), config.gossip().encrypt().verifyOutgoing()),
        wan ? WAN_STREAM : LAN_STREAM,
        admission,
        snapshot.orElse(null),
        config.join().rejoinAfterLeave());
  }

  private static SerfConfig serf(GossipConfig.Pool pool, boolean wan) {
    SerfConfig defaults = wan ? SerfConfig.WAN : SerfConfig.LAN;
    return new SerfConfig(
        swim(pool.timings(), defaults.swim()),
        defaults.reapInterval(),
        defaults.reconnectInterval(),
        pool.reconnectTimeout(),
        member -> MemberTags.reconnectTimeout(member.tags()),
        defaults.tombstoneTimeout(),
        defaults.intentTimeout(),
        defaults.broadcastTimeout(),
        defaults.leavePropagateDelay(),
        defaults.buffer(),
        defaults.eventLimitBytes(),
        defaults.queryLimitBytes(),
        defaults.responseLimitBytes(),
        defaults.queryTimeoutMult());
  }

  private static SwimConfig swim(GossipTimings times, SwimConfig defaults) {
    return new SwimConfig(
        times.probeInterval(),
        times.probeTimeout(),
        defaults.indirectChecks(),
        times.suspicionMult(),
        defaults.suspicionMaxMult(),
        times.gossipInterval(),
        times.gossipNodes(),
        defaults.gossipToTheDead(),
        times.retransmitMult(),
        defaults.pushPullInterval(),
        defaults.deadNameReclaim(),
        defaults.packetLimitBytes(),
        defaults.awarenessMax());
  }
}
