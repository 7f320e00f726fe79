package org.consulkv.state.restore;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.jspecify.annotations.Nullable;

/// The steps that replace the whole state by an uploaded snapshot. Its parts are written to the log
/// and stored in a table, so that a log snapshot that is taken in between is complete. The last
/// step replaces the state at once.
public sealed interface RestoreCommand extends Command {

  /// Recommended maximum size of a part. Parts stay in the heap until the last step, and collectors
  /// give an object of half a region (512 KiB or more) a whole one.
  int CHUNK_BYTES = 120 * 1024;

  /// Starts an upload and removes the parts of any other.
  ///
  /// @param upload a number that the proposer chose; identifies the upload in the other steps
  record Begin(long upload) implements RestoreCommand {}

  /// Adds a part of the snapshot.
  ///
  /// @param sequence its position, from 0
  record Chunk(long upload, long sequence, Bytes data) implements RestoreCommand {}

  /// Replaces the state, if all parts are present and the snapshot is valid.
  ///
  /// @param chunks number of parts
  /// @param copy null unless the snapshot is of a cluster that this one follows
  record Commit(long upload, long chunks, @Nullable Copy copy) implements RestoreCommand {}

  /// Skips to an index, unless the state has reached it. It is the first command after a recovery,
  /// which restores the state of one server.
  ///
  /// @param clockMicros the leader's time, from which fencing tokens continue; 0 if the index
  ///   itself is that time, as in state version 5
  /// @param cluster the identity that the recovery has given the cluster
  record Jump(long index, long clockMicros, String cluster) implements RestoreCommand {
    @Override
    public int requiredVersion() {
      return clockMicros == 0 ? StateVersion.INDEX_JUMPS : StateVersion.FENCE_OFFSET;
    }
  }

  /// The conditions for replacing the state by that of a followed cluster; see [CopyGuard].
  ///
  /// @param overwrite whether to discard what clients have changed since the previous copy
  /// @param kept names of the tables that the snapshot has taken from this cluster
  /// @param keptAtIndex the index of the state from which it has taken them
  record Copy(boolean overwrite, List<String> kept, long keptAtIndex) {
    public Copy {
      kept = List.copyOf(kept);
    }
  }
}
