package org.consulkv.runtime.bootstrap;

import java.time.Duration;
import org.consulkv.ports.Clock;

/// The bootstrap vote of this server. One candidate at a time can have it, and it expires after
/// some seconds unless the candidate requests it again. It avoids concurrent attempts; the
/// guarantee that there is only one cluster does not depend on it.
///
/// Threading: guarded by its own lock.
public final class BootstrapVote {
  /// How long a vote is valid.
  static final Duration VALIDITY = Duration.ofSeconds(10);

  private final Clock clock;
  private String holder = "";
  private long givenNanos;

  public BootstrapVote(Clock clock) {
    this.clock = clock;
  }

  /// @param candidate the node id of the server that wants to bootstrap the cluster
  /// @return false if another candidate has the vote
  public synchronized boolean give(String candidate) {
    if (!candidate().isEmpty() && !holder.equals(candidate)) {
      return false;
    }
    holder = candidate;
    givenNanos = clock.nanos();
    return true;
  }

  /// Takes the vote back from a candidate that did not get enough votes.
  public synchronized void release(String candidate) {
    if (holder.equals(candidate)) {
      holder = "";
    }
  }

  /// The node id of the candidate that has the vote; empty if none has it.
  public synchronized String candidate() {
    return clock.nanos() - givenNanos < VALIDITY.toNanos() ? holder : "";
  }
}
