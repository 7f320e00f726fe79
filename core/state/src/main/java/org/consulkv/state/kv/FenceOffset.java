package org.consulkv.state.kv;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.radix.WatchSet;

/// The distance between the index at which a lock is acquired and its fencing token (ADR 0219).
///
/// After a restore or a recovery, tokens must exceed those of every cluster that had this data. No
/// state records these, so tokens continue from the leader's time in microseconds since 1970. No
/// cluster applies a million commands a second, so none has reached that number. Indexes cannot
/// follow, because Consul's clients keep them in 32 bits or print them as doubles.
///
/// The table has one row after the first restore or recovery of state version 6, and none before.
///
/// @param offset never negative
/// @param recoveredCluster the identity that the last recovery gave this cluster; empty for none
public record FenceOffset(long offset, String recoveredCluster, long index) {
  /// The indexes that a restore or a recovery skips. Tokens skip as many if they are ahead of the
  /// clock, which then proves nothing.
  public static final long GAP = 1_000_000;

  private static final FenceOffset NONE = new FenceOffset(0, "", 0);

  private static final Index<FenceOffset, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, bytes -> bytes);

  public static final Table<FenceOffset> TABLE =
      Table.of(42, KvCodec.FENCE_OFFSET, FenceOffset::index, SINGLETON);

  public static FenceOffset of(StateView view) {
    return view.first(SINGLETON, Bytes.EMPTY, WatchSet.NONE).orElse(NONE);
  }

  /// The token of a lock that is acquired at this index.
  public long tokenAt(long lockedIndex) {
    return lockedIndex + offset;
  }

  /// Returns the token that follows a state whose later history is unknown.
  public static long afterLostHistory(long highestToken, long clockMicros) {
    return highestToken < clockMicros ? clockMicros : highestToken + GAP;
  }

  /// Makes this the token of the next command, unless its index is greater.
  public static void continueAt(Transaction txn, long token, String recoveredCluster) {
    long offset = Math.max(0, token - (txn.index() + 1));
    txn.put(TABLE, new FenceOffset(offset, recoveredCluster, txn.index()));
  }
}
