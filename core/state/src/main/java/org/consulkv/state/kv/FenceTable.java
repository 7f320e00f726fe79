package org.consulkv.state.kv;

import org.consulkv.state.Index;
import org.consulkv.state.Table;

/// The fencing numbers of locked keys.
public final class FenceTable {
  /// The memory that releasing a lock needs for a moment. It is counted from the start, because a
  /// session releases all its locks in one command, which cannot be refused.
  private static final int RELEASE_BYTES = 384;

  private FenceTable() {}

  /// @param index the index at which the lock was acquired
  public record Fence(Key key, long index) {}

  static final Index<Fence, Key> ID = Index.unique("id", Fence::key, Key::encoded);

  public static final Table<Fence> TABLE =
      Table.of(23, KvCodec.FENCE, Fence::index, ID)
          .withRowBytes(row -> RELEASE_BYTES + row.key().encoded().length());
}
