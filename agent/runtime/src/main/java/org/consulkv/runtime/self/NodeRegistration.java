package org.consulkv.runtime.self;

import java.util.Map;
import java.util.TreeMap;
import org.consulkv.config.AgentConfig;
import org.consulkv.environment.Version;
import org.consulkv.state.catalog.Node;

/// The entries of this agent's node and its `consul` service in the catalog.
public final class NodeRegistration {
  private static final int SERF_MIN = 1;
  private static final int SERF_MAX = 5;

  private NodeRegistration() {}

  public static Node of(AgentConfig config, String nodeId) {
    return new Node(
        nodeId,
        config.node().name(),
        config.addresses().advertise(),
        config.node().datacenter(),
        taggedAddresses(config),
        nodeMeta(config),
        config.node().locality(),
        0,
        0);
  }

  public static Map<String, String> taggedAddresses(AgentConfig config) {
    String lan = config.addresses().advertise();
    String wan = config.addresses().advertiseWan();
    Map<String, String> tagged = new TreeMap<>();
    tagged.put("lan", lan);
    tagged.put(lan.indexOf(':') < 0 ? "lan_ipv4" : "lan_ipv6", lan);
    tagged.put("wan", wan);
    tagged.put(wan.indexOf(':') < 0 ? "wan_ipv4" : "wan_ipv6", wan);
    return tagged;
  }

  /// The node's metadata: what the user configured, the network segment and the version.
  public static Map<String, String> nodeMeta(AgentConfig config) {
    Map<String, String> meta = new TreeMap<>(config.node().meta());
    meta.put("consul-network-segment", "");
    meta.put("consul-version", Version.NUMBER);
    return meta;
  }

  /// The metadata of this server's `consul` service.
  public static Map<String, String> serverMeta(AgentConfig config) {
    return Map.of(
        "non_voter", "false",
        "raft_version", Integer.toString(config.raft().protocol()),
        "read_replica", "false",
        "serf_protocol_current", Integer.toString(Version.PROTOCOL),
        "serf_protocol_max", Integer.toString(SERF_MAX),
        "serf_protocol_min", Integer.toString(SERF_MIN),
        "version", Version.NUMBER);
  }
}
