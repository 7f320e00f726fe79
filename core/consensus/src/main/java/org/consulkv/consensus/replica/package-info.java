/// The applied state and its snapshots. [Replica] applies committed entries, [SnapshotScheduler]
/// saves the state, and [LogRetention] decides how far the log is then truncated.
@NullMarked
package org.consulkv.consensus.replica;

import org.jspecify.annotations.NullMarked;
