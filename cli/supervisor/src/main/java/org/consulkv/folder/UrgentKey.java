package org.consulkv.folder;

import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.consulkv.base.digest.Sha256;

/// Follows the key with which a writer makes readers skip their waves.
///
/// Only a new value that is written after the files counts. A rollback, a sync or an import copies
/// the key of an earlier emergency, with the files or with a value that the reader has seen. A
/// reader that starts after the write cannot detect it, and waits for its wave.
///
/// Threading: one thread at a time.
final class UrgentKey {
  static final String NAME = ".now";

  private static final int MAX_REMEMBERED = 100;

  private final SequencedSet<String> seen = new LinkedHashSet<>();
  private long lastIndex;
  private boolean isNew;
  private boolean hasRead;

  /// Returns whether the readers skip their waves.
  ///
  /// @param folderIndex that of the last write in the folder
  /// @param filesWritten the index at which a file was last written or deleted
  boolean observe(SyncedPrefix keys, long folderIndex, long filesWritten) {
    byte[] value = keys.values().get(NAME);
    boolean isFirstRead = !hasRead;
    hasRead = true;
    if (value == null) {
      return false;
    }
    long index = keys.modifyIndexes().getOrDefault(NAME, 0L);
    if (index != lastIndex) {
      lastIndex = index;
      isNew = seen.add(HexFormat.of().formatHex(Sha256.of(value))) && !isFirstRead;
      if (seen.size() > MAX_REMEMBERED) {
        seen.removeFirst();
      }
    }
    return isNew && index >= folderIndex && index > filesWritten;
  }
}
