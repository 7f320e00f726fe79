package org.consulkv.state.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.radix.WatchSet;

/// The random value from which each folder's secret is derived. The readers of a folder encrypt the
/// versions that they publish with that secret (ADR 0940).
///
/// The table has one row after the first request for a secret, and none before.
public record RolloutSecret(String value, long index) {
  private static final Index<RolloutSecret, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, bytes -> bytes);

  public static final Table<RolloutSecret> TABLE =
      Table.of(43, KvCodec.ROLLOUT_SECRET, RolloutSecret::index, SINGLETON);

  /// Returns the secret of a folder, which says nothing about that of any other.
  public static Optional<String> of(StateView view, Key folder) {
    return view.first(SINGLETON, Bytes.EMPTY, WatchSet.NONE).map(it -> it.derive(folder));
  }

  /// The input has a fixed length, which prevents a length extension attack.
  private String derive(Key folder) {
    String name = HexFormat.of().formatHex(Sha256.of(folder.encoded().toArray()));
    return HexFormat.of().formatHex(Sha256.of((value + name).getBytes(UTF_8)));
  }

  static void create(Transaction txn, String value) {
    if (txn.first(SINGLETON, Bytes.EMPTY, WatchSet.NONE).isEmpty()) {
      txn.put(TABLE, new RolloutSecret(value, txn.index()));
    }
  }
}
