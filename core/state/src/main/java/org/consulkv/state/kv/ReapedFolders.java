package org.consulkv.state.kv;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.radix.WatchSet;

/// Records in which folders tombstones were reaped, so that reaping does not look like a deletion
/// under every prefix. Folders share a fixed number of rows by their hash.
public final class ReapedFolders {
  private static final int BUCKETS = 4096;

  /// Deeper folders count as their ancestor at this depth.
  private static final int MAX_DEPTH = 4;

  /// @param upToIndex the greatest index of a reaped tombstone in the folders with this hash
  record Bucket(long number, long upToIndex) {}

  private static final Index<Bucket, Long> ID =
      Index.unique("id", Bucket::number, Index::numberKey);

  public static final Table<Bucket> TABLE = Table.of(33, KvCodec.BUCKET, Bucket::upToIndex, ID);

  private ReapedFolders() {}

  /// Call it for each reaped tombstone, in the order of their indexes.
  static void add(Transaction txn, KvTable.Tombstone reaped) {
    for (long number : buckets(reaped.start())) {
      if (upToIndex(txn, number) < reaped.index()) {
        txn.put(TABLE, new Bucket(number, reaped.index()));
      }
    }
  }

  /// Whether a tombstone with this prefix and a greater index may have been reaped.
  static boolean mayHaveLost(StateView view, Key prefix, long index) {
    return KvTable.reapedUpTo(view) > index
        && buckets(prefix).stream().allMatch(number -> upToIndex(view, number) > index);
  }

  private static long upToIndex(StateView view, long number) {
    return view.first(ID, number, WatchSet.NONE).map(Bucket::upToIndex).orElse(0L);
  }

  /// The buckets of the folders that contain the key. The hash is part of the stored format.
  private static List<Long> buckets(Key key) {
    List<Long> numbers = new ArrayList<>();
    Bytes bytes = key.encoded();
    int hash = 0;
    for (int i = 0; i < bytes.length() && numbers.size() < MAX_DEPTH; i++) {
      hash = 31 * hash + bytes.at(i);
      if (bytes.at(i) == '/') {
        numbers.add((long) Math.floorMod(hash, BUCKETS));
      }
    }
    return numbers;
  }
}
