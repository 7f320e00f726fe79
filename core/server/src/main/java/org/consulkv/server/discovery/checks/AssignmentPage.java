package org.consulkv.server.discovery.checks;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.state.StateView;

/// A part of the checks that one agent has to run, in the order of their ids.
///
/// @param changed false if the agent already runs exactly the right ones; none are listed then
/// @param next the id at which the next page starts; empty if this is the last
/// @param restoreIndex that of the state. A restore replaces the stored results of the checks.
public record AssignmentPage(
    boolean changed, List<Assignment> checks, String next, long restoreIndex) {

  private static final int PAGE_BYTES = 512 * 1024;
  private static final int BYTES_PER_CHECK = 64;

  public AssignmentPage {
    checks = List.copyOf(checks);
  }

  /// The answer to an agent that runs the right checks.
  public static AssignmentPage unchanged(StateView state) {
    return new AssignmentPage(false, List.of(), "", state.restoreIndex());
  }

  /// The first page of these checks.
  public static AssignmentPage of(Stream<Assignment> all, StateView state) {
    Iterator<Assignment> rest = all.iterator();
    List<Assignment> checks = new ArrayList<>();
    for (long bytes = 0; bytes < PAGE_BYTES && rest.hasNext(); ) {
      Assignment check = rest.next();
      checks.add(check);
      bytes += BYTES_PER_CHECK + check.definition().length() + 3L * check.key().length();
    }
    return new AssignmentPage(
        true, checks, rest.hasNext() ? rest.next().id() : "", state.restoreIndex());
  }
}
