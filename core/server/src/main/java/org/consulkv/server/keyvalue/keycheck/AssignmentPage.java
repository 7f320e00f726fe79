package org.consulkv.server.keyvalue.keycheck;

import java.util.List;

/// A part of the checks that one agent has to run, in the order of their ids.
///
/// @param changed false if the agent already runs exactly the right ones; none are listed then
/// @param next the id at which the next page starts; empty if this is the last
/// @param restoreIndex that of the state. A restore replaces the stored results of the checks.
public record AssignmentPage(
    boolean changed, List<Assignment> checks, String next, long restoreIndex) {

  public AssignmentPage {
    checks = List.copyOf(checks);
  }
}
