package org.consulkv.membership;

import java.util.List;
import java.util.Optional;

/// The servers that this agent knows from gossip. A client agent knows those of its own datacenter;
/// a server also knows those of other datacenters, once their pool was joined.
///
/// Threading: thread-safe. Lists do not change afterwards.
public interface ServerDirectory {
  /// The servers of this datacenter, alive or not, by name. A renamed server is listed twice until
  /// its old name is removed.
  List<ServerInfo> servers();

  /// The servers of a datacenter.
  List<ServerInfo> servers(String datacenter);

  /// The datacenters with known servers, including this one, by name.
  List<String> datacenters();

  /// Returns the server of this datacenter with a node id, preferably one that is alive.
  Optional<ServerInfo> byId(String id);

  /// Registers a listener for changes. It must not block.
  void onChange(Runnable listener);
}
