package org.consulkv.ports;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.consulkv.base.binary.Bytes;

/// The state to which a replicated log applies its commands, in the same order on every server.
///
/// Threading: one call at a time, each seeing the effects of the previous one. Commands are applied
/// by the log's apply thread; other threads of the log may call the other methods between two
/// entries. [SnapshotImage#writeTo] may run on any thread while commands are applied.
///
/// @param <R> type of the outcome of a command
public interface StateMachine<R> {
  /// Applies the commands of one log entry in order and makes them visible to readers together.
  /// Returns one outcome for each command. Any exception stops the node.
  List<R> apply(List<Bytes> commands);

  /// Announces the Raft term of the entries that follow. All entries of earlier terms that will
  /// ever be applied have been. A log that is not replicated need not call it.
  default void enterTerm(long term) {}

  /// Returns the current state in O(1). Later commands do not change it.
  SnapshotImage capture();

  /// Replaces the whole state by one that [SnapshotImage#writeTo] has written.
  ///
  /// @throws IOException if the stream is incomplete or damaged, and [LaterVersionException] if a
  ///   later release wrote it; the state is then unchanged
  void restore(InputStream in) throws IOException;

  /// The bytes of applied commands that only prepare a later one, such as the parts of a restore.
  /// They do not make a snapshot due, because it would soon be obsolete. May be called by any
  /// thread.
  default long stagedBytes() {
    return 0;
  }

  /// Identifies the last command that has erased data for good, so that the log must delete the
  /// files from before it; 0 if there was none. A snapshot keeps it. It must be cheap.
  default long erasureIndex() {
    return 0;
  }

  /// An immutable state.
  interface SnapshotImage {
    /// Writes the state. Always writes the same bytes.
    void writeTo(OutputStream out) throws IOException;
  }
}
