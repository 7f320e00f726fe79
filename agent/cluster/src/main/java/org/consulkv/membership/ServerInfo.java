package org.consulkv.membership;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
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
  /// The tag for `max_query_time` in milliseconds; absent if that is not below its default.
  public static final String MAX_WAIT_TAG = "ckv_max_wait";

  /// The same for `default_query_time`.
  public static final String DEFAULT_WAIT_TAG = "ckv_wait";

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

  /// The time after which this server ends a blocking query; empty if it announces none.
  ///
  /// @param requested zero or less if the query names no wait
  public Optional<Duration> waitLimit(Duration requested) {
    String millis = tags.get(requested.isPositive() ? MAX_WAIT_TAG : DEFAULT_WAIT_TAG);
    return millis != null && millis.matches("[0-9]{1,9}")
        ? Optional.of(Duration.ofMillis(Long.parseLong(millis)))
        : Optional.empty();
  }
}
