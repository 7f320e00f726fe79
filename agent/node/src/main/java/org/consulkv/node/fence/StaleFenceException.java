package org.consulkv.node.fence;

/// The leader did not execute a write, because its fence was replaced or is from another term.
public final class StaleFenceException extends RuntimeException {
  public StaleFenceException() {
    super("the leader has changed, or another agent writes under this node name");
  }
}
