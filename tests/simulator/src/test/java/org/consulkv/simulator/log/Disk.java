package org.consulkv.simulator.log;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LogStatus.Peer;
import org.jspecify.annotations.Nullable;

/// The files of one server, which survive its crashes.
///
/// Threading: confined to the simulation's thread.
final class Disk {
  long term;
  Entry last;
  @Nullable Snapshot snapshot;

  /// The commit index of a moment ago, as in the file `progress`. A restarted server applies the
  /// entries up to it without a leader.
  long savedCommitIndex = -1;

  /// Whether the server had caught up with a leader by then.
  boolean savedCaughtUp;

  /// In no file: it only reveals that a restart has lost state.
  long highestAppliedIndex = -1;

  /// The state after an entry.
  record Snapshot(Entry at, Bytes state) {}

  Disk(List<Peer> initialMembers) {
    last = Entry.emptyLog(initialMembers);
  }

  long snapshotIndex() {
    return snapshot == null ? -1 : snapshot.at().index;
  }
}
