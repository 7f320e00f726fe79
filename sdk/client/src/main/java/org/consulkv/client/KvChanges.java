package org.consulkv.client;

import java.util.List;

/// The changes of one write or transaction below a prefix, or the whole state of the prefix. No key
/// is in both lists.
///
/// @param index the index of the write or the state
/// @param reset whether `written` is the whole state, which replaces all that you know. This
///   happens at the start, after a restore, and if the agent no longer has the changes that you
///   missed
/// @param written the new entries
/// @param deleted the keys that were deleted or have expired
public record KvChanges(long index, boolean reset, List<KvEntry> written, List<String> deleted) {
  /// Copies the lists.
  public KvChanges {
    written = List.copyOf(written);
    deleted = List.copyOf(deleted);
  }
}
