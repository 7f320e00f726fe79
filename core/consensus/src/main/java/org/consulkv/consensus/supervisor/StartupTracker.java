package org.consulkv.consensus.supervisor;

import java.util.function.Supplier;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.ports.Startup;
import org.consulkv.ports.Startup.Phase;

/// Knows whether this server has the state of its cluster yet (ADR 0613).
///
/// Every prefix of the log is a state that the cluster once had, but the prefix of a server that
/// has just joined may be years old, and the empty prefix says that nothing exists. There are two
/// proofs that the state is good enough for stale reads:
///
/// - A read barrier has succeeded, or the server has led. Both mean that it has applied everything
///   that was committed at that time.
/// - An earlier process had that proof and recorded it in `LogProgress`, and this one has applied
///   the log up to the commit index that was recorded with it.
///
/// Neither counts before the first command: until then the cluster may still be in its bootstrap,
/// which only its leader knows. A sole voter records no progress, and needs no other server for the
/// first proof.
///
/// Threading: thread-safe. The steps of loading are reported by one thread at a time.
public final class StartupTracker {
  private final Replica<?> replica;
  private volatile Supplier<Startup> unconfirmed = () -> new Startup(Phase.VERIFYING, 0, 0);
  private volatile boolean confirmed;

  public StartupTracker(Replica<?> replica) {
    this.replica = replica;
  }

  public Startup current() {
    return confirmed && !replica.isEmpty() ? Startup.CONFIRMED : unconfirmed.get();
  }

  public boolean isConfirmed() {
    return confirmed;
  }

  /// Reports the first proof.
  public void confirm() {
    confirmed = true;
  }

  /// Reports that the snapshot is being read.
  void restoring(long snapshotBytes) {
    unconfirmed = () -> new Startup(Phase.RESTORING, replica.restoredBytes(), snapshotBytes);
  }

  /// Reports that only entries are left to apply.
  ///
  /// @param last the index of the last one that needs no other server
  /// @param isComplete whether the second proof holds once it is applied
  void replaying(long last, boolean isComplete) {
    long first = replica.applied().getIndex();
    unconfirmed =
        () -> {
          long applied = replica.applied().getIndex();
          if (applied < last) {
            return new Startup(Phase.REPLAYING, applied - first, last - first);
          }
          return isComplete && !replica.isEmpty()
              ? Startup.LOADED
              : new Startup(Phase.WAITING, applied + 1, 0);
        };
  }
}
