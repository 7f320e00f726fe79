package org.consulkv.server.engine.log;

import java.util.function.BooleanSupplier;

/// This server's copy of the state, for the tasks of a leader that the agent starts. They act for
/// no caller.
///
/// @param leadership whether this server is the leader
public record LocalReplica(
    String datacenter, ReadBarrier reads, CommandProposer writes, BooleanSupplier leadership) {
  public boolean leads() {
    return leadership.getAsBoolean();
  }
}
