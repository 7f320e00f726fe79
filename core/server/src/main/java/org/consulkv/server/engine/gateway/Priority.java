package org.consulkv.server.engine.gateway;

import org.consulkv.server.engine.operation.Operation;

/// How a request is treated while servers are busy (ADR 0900). Raft and gossip are above all of
/// these: they do not pass the gateway.

public enum Priority {
  /// It waits for its turn, and is refused under overload. Its front end knows that without parsing
  /// it, so it can be refused before it is decoded or forwarded.
  ORDINARY,

  /// It is `HIGH` if its operation [has priority][Operation#hasPriority], and otherwise ordinary.
  OF_OPERATION,

  /// It keeps something alive, reports bad news, gives something up, or is the operator's. It does
  /// not wait for admission and is not dropped.
  HIGH,

  /// It is a further step of a request that was admitted, or the server's own work.
  ADMITTED
}
