package org.consulkv.state;

import java.util.zip.CRC32C;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.codec.MessageCodec;
import org.consulkv.state.codec.MessageWriter;

/// Hashes rows for the checksum of the state, which is based on the sum of all rows' hashes: a
/// change costs only as much as the rows it touches, and the order of rows does not matter.
///
/// Threading: confined to one thread.
public final class RowHasher {
  private final CRC32C crc = new CRC32C();
  private final MessageWriter out = new MessageWriter();

  RowHasher() {}

  <T> long hash(Table<T> table, T row) {
    return mix(table.name().hashCode(), table.hash(row, this));
  }

  static long lastIndex(Table<?> table, long lastIndex) {
    return lastIndex == 0 ? 0 : mix(table.name().hashCode(), lastIndex);
  }

  /// Hashes a row's encoded form. The result does not change when the row is read from a snapshot,
  /// nor in a release that adds fields as long as they are not used.
  public <T> long encoded(MessageCodec<T> codec, T row) {
    out.clear();
    codec.write(row, out);
    crc.reset();
    out.update(crc);
    return crc.getValue();
  }

  /// Hashes two values, each with its length.
  public long hash(Bytes first, Bytes second) {
    crc.reset();
    crc.update(first.shared());
    crc.update(second.shared());
    return mix(((long) first.length() << 32) ^ second.length(), crc.getValue());
  }

  /// Combines a hash with a number. Every input bit affects the whole result (the finalizer of
  /// SplitMix64), so that the hashes of similar rows do not cancel each other out in a sum.
  public static long mix(long hash, long number) {
    long mixed = hash * 0x9e3779b97f4a7c15L + number;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
