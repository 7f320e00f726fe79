package org.consulkv.benchmarks.simulation;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.TagCodec;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.ProtocolVersions;

/// The identity of an agent. The first numbers are the servers.
record Machine(int number, String id, Node node) {
  static final int SERVERS = 3;
  static final String DATACENTER = "dc1";

  /// A machine with the gossip tags of a client agent, whose length decides how many updates fit
  /// into a packet.
  static Machine of(int number, UUID id) {
    boolean server = number < SERVERS;
    Map<String, String> tags = new HashMap<>();
    tags.putAll(Map.of("acls", "0", "build", "0.1.0:", "dc", DATACENTER, "segment", ""));
    tags.putAll(Map.of("vsn", "2", "vsn_max", "3", "vsn_min", "2"));
    tags.putAll(Map.of("id", id.toString(), "role", server ? "consul" : "node"));
    byte[] ip = {10, 0, (byte) (number >> 8), (byte) number};
    return new Machine(
        number,
        id.toString(),
        new Node(
            String.format(Locale.ROOT, "%s-%05d", server ? "server" : "agent", number),
            new Address(Bytes.owning(ip), 8301),
            TagCodec.encode(tags),
            ProtocolVersions.OURS));
  }

  static int numberAt(Address address) {
    return address.ip().at(2) << 8 | address.ip().at(3);
  }

  String name() {
    return node.name();
  }

  String ip() {
    return node.address().host();
  }

  boolean isServer() {
    return number < SERVERS;
  }
}
