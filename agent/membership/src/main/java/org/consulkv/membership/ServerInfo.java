package org.consulkv.membership;

import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// A server, as it describes itself in a gossip pool.
///
/// @param id its node id; empty if unknown
/// @param name the node's name, without the datacenter
/// @param address of its server port, for calls
/// @param alive false also for a server that is leaving or has left
/// @param voter false for a read replica
/// @param expect its `bootstrap_expect`; 0 if not set
/// @param bootstrap whether it may bootstrap a cluster alone
/// @param build its version
public record ServerInfo(
    String id,
    String name,
    String datacenter,
    InetSocketAddress address,
    boolean alive,
    boolean voter,
    int expect,
    boolean bootstrap,
    String build,
    SortedMap<String, String> tags) {
  public ServerInfo {
    tags = Collections.unmodifiableSortedMap(new TreeMap<>(tags));
  }

  public ServerInfo notAlive() {
    return new ServerInfo(
        id, name, datacenter, address, false, voter, expect, bootstrap, build, tags);
  }

  public ServerInfo withoutVote() {
    return new ServerInfo(
        id, name, datacenter, address, alive, false, expect, bootstrap, build, tags);
  }
}
