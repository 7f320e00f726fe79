package org.consulkv.state.kv;

import org.consulkv.state.Index;
import org.consulkv.state.Table;

/// The fencing numbers of locked keys.
public final class FenceTable {
  /// The new entry or the tombstone that the end of the session writes, and its change.
  private static final int RELEASE_BYTES = 336;

  private FenceTable() {}

  /// @param index the index at which the lock was acquired
  /// @param offset the [FenceOffset] at that time
  public record Fence(Key key, long index, long offset) {
    public long token() {
      return index + offset;
    }
  }

  public static final Index<Fence, Key> ID = Index.unique("id", Fence::key, Key::encoded);

  public static final Table<Fence> TABLE =
      Table.of(23, KvCodec.FENCE, Fence::index, ID)
          .withRowBytes(row -> row.key().encoded().length())
          // The index of keys by session has a copy of the key, which the entry does not count.
          .withCascadeBytes((row, _) -> RELEASE_BYTES + row.key().encoded().length());
}
