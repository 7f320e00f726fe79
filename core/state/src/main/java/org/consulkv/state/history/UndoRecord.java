package org.consulkv.state.history;

import org.consulkv.state.HeapSize;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.jspecify.annotations.Nullable;

/// One command's change of one key. The entry after the change is that before the key's next
/// change, or the current one.
///
/// @param sequence counts the changes of the key, without gaps
/// @param previousIndex the index since which the key had the value `before`; 0 if it was missing
///   since the start of the history or since a [Gap]
/// @param author the accessor of a token, or empty
/// @param authorName a description of that token at the time of the change, or empty
/// @param message the reason that the writer gave, or empty
/// @param before null if the key did not exist
/// @param ttlNanos the TTL that `before` had when it was replaced; 0 for none
/// @param binding the checks that were deleted with `before`; null if it had none, or the key
///   stayed
/// @param deleted whether the key did not exist afterwards
/// @param ephemeral whether `before` was held by a session that deletes its keys when it ends
public record UndoRecord(
    Key key,
    long sequence,
    long index,
    long previousIndex,
    long timeMillis,
    String author,
    String authorName,
    String message,
    @Nullable KvEntry before,
    long ttlNanos,
    @Nullable Binding binding,
    boolean deleted,
    boolean ephemeral) {
  /// Upper bound for the objects of a record and its nodes in both trees and in [HistoryUsage].
  static final int OVERHEAD_BYTES = 640;

  /// The key itself, and an escaped copy in a leaf and in an inner node of both trees.
  private static final int KEY_COPIES = 5;

  /// Shares the key with the entry, also when the record is read from a snapshot.
  public UndoRecord {
    key = before == null ? key : before.key();
  }

  UndoRecord withTime(long millis) {
    return new UndoRecord(
        key,
        sequence,
        index,
        previousIndex,
        millis,
        author,
        authorName,
        message,
        before,
        ttlNanos,
        binding,
        deleted,
        ephemeral);
  }

  /// The memory that counts against [HistoryRetention#maxBytes]. It decides what is dropped, so
  /// another formula needs a new state version.
  int bytes() {
    return (int) HeapSize.of(binding) + bytes(key, author, authorName, message, before);
  }

  static int bytes(
      Key key, String author, String authorName, String message, @Nullable KvEntry before) {
    return OVERHEAD_BYTES
        + KEY_COPIES * HistoryTables.escapedLength(key)
        + author.length()
        + 2 * (authorName.length() + message.length())
        + (before == null ? 0 : before.value().length());
  }
}
