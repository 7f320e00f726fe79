package org.consulkv.state.kv;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.jspecify.annotations.Nullable;

/// The steps of a sync, which changes many keys at one index. Edits that do not fit into the
/// [Commit] are first stored in the [SyncTable], where no query sees them.
public sealed interface SyncCommand extends Command {
  /// Writes or deletes one key.
  ///
  /// @param ttl null to keep that of the key; zero removes it
  record Edit(Key key, boolean deletes, Bytes value, long flags, @Nullable Duration ttl) {
    /// Upper bound for the objects of an edit, or of the entry or tombstone that it leads to.
    private static final int OVERHEAD_BYTES = 256;

    public static Edit set(Key key, Bytes value, long flags) {
      return new Edit(key, false, value, flags, null);
    }

    public static Edit delete(Key key) {
      return new Edit(key, true, Bytes.EMPTY, 0, null);
    }

    /// The memory that it needs while it is staged, and at most afterwards.
    public int bytes() {
      return OVERHEAD_BYTES + 2 * key.encoded().length() + value.length();
    }

    public static boolean haveTtls(List<Edit> edits) {
      return edits.stream().anyMatch(edit -> edit.ttl() != null);
    }

    public static int bytes(List<Edit> edits) {
      return edits.stream().mapToInt(Edit::bytes).sum();
    }
  }

  /// The keys that a sync copies. They must be unchanged since a list has reported this index.
  record Source(Key prefix, long expectedIndex) {}

  /// Stores a part. The first part removes those of any other sync.
  ///
  /// @param upload a number that the proposer chose; identifies the sync in the other steps
  /// @param sequence the position of the part, from 0
  record Stage(long upload, long sequence, List<Edit> edits) implements SyncCommand {
    public Stage {
      edits = List.copyOf(edits);
    }

    @Override
    public int requiredVersion() {
      return Edit.haveTtls(edits) ? StateVersion.COPIES : StateVersion.FIRST;
    }
  }

  /// Applies the staged edits and its own, or none. The outcome is [KvOutcome.Synced],
  /// [KvOutcome.Refused] if the prefix has changed, [KvOutcome.Locked], or a failure if a part is
  /// missing.
  ///
  /// @param parts the number of staged parts
  /// @param compares whether the prefix must be unchanged since `expectedIndex`
  /// @param expectedIndex the index of a list of the prefix; 0 expects that it has no keys
  /// @param message for the history; may be empty
  /// @param breaksLocks whether it may [end locks][HeldLocks]; before
  ///   [StateVersion#KEPT_LOCKS_AND_TTLS], it always may
  /// @param source null unless it copies keys of this state
  /// @param setsTtls whether one of the edits has a TTL, which needs a clock reading
  record Commit(
      long upload,
      long parts,
      List<Edit> edits,
      Key prefix,
      boolean compares,
      long expectedIndex,
      String message,
      boolean breaksLocks,
      @Nullable Source source,
      boolean setsTtls)
      implements SyncCommand {

    public Commit {
      edits = List.copyOf(edits);
    }

    @Override
    public int requiredVersion() {
      return source != null || setsTtls ? StateVersion.COPIES : StateVersion.FIRST;
    }
  }

  /// Removes the parts of a sync that will not be committed.
  record Discard(long upload) implements SyncCommand {}
}
