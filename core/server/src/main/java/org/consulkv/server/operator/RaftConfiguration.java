package org.consulkv.server.operator;

import java.util.List;

/// The members of the Raft group, as `GET /v1/operator/raft/configuration` returns them.
///
/// @param index log index of this configuration, as far as it is known
public record RaftConfiguration(List<Server> servers, long index) {
  /// @param node the node's name; `(unknown)` if it is not in the pool
  /// @param address host and port of its server address
  public record Server(String id, String node, String address, boolean leader, boolean voter) {}

  public RaftConfiguration {
    servers = List.copyOf(servers);
  }
}
