package org.consulkv.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntBiFunction;
import java.util.function.ToIntFunction;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.state.codec.MessageCodec;

/// A table of the state: its name, its indexes and how its rows are encoded.
///
/// @param <T> type of the rows
public final class Table<T> {
  /// The objects of a short row and its nodes in the trees, with headers of 12 bytes. The count
  /// only decides what the leader accepts, so another value needs no new state version.
  private static final int ROW_BYTES = 160;

  /// The collector of servers gives whole regions of this size to an array above half of it.
  private static final long REGION_BYTES = 4 << 20;

  private final int number;
  private final String name;
  private final MessageCodec<T> codec;
  private final ToLongFunction<T> indexOf;
  private final List<Index<T, ?>> indexes;
  private ToIntFunction<T> rowBytes = this::estimate;
  private ToLongBiFunction<T, RowHasher> hash = this::hashEncoded;
  private boolean holdsValues;
  private boolean hasOrderedChanges;

  private Table(
      int number, MessageCodec<T> codec, ToLongFunction<T> indexOf, List<Index<T, ?>> indexes) {
    this.number = number;
    name = codec.table();
    this.codec = codec;
    this.indexOf = indexOf;
    this.indexes = indexes;
  }

  /// @param number its position in the [Schema]
  /// @param codec also supplies the name
  /// @param indexOf returns the index at which a row last changed
  @SafeVarargs
  public static <T> Table<T> of(
      int number, MessageCodec<T> codec, ToLongFunction<T> indexOf, Index<T, ?>... indexes) {
    List<Index<T, ?>> list = new ArrayList<>();
    for (Index<T, ?> index : indexes) {
      list.add(index);
    }
    Table<T> table = new Table<>(number, codec, indexOf, List.copyOf(list));
    for (int i = 0; i < indexes.length; i++) {
      indexes[i].bind(table, i);
    }
    return table;
  }

  /// The memory of a row and of its keys in all indexes.
  private int estimate(T row) {
    Bytes primaryKey = primaryKey(row);
    long bytes = ROW_BYTES + HeapSize.of(row) + primaryKey.length();
    for (int i = 1; i < indexes.size(); i++) {
      Bytes key = indexes.get(i).treeKey(row, primaryKey);
      bytes += key == null ? 0 : key.length();
    }
    return (int) Math.min(bytes, Integer.MAX_VALUE);
  }

  /// Sets a faster or better estimate of the memory of a row, without its fixed overhead. It must
  /// include everything whose length a client chooses.
  public Table<T> withRowBytes(ToIntFunction<T> bytes) {
    rowBytes = row -> ROW_BYTES + bytes.applyAsInt(row);
    return this;
  }

  /// Adds the memory that a row needs for a moment when a command changes or visits it together
  /// with any number of others. Readers keep the old rows until such a command ends, and it often
  /// cannot be refused, so this memory is counted from the start.
  ///
  /// @param bytes receives a row and its size without this addition
  public Table<T> withCascadeBytes(ToIntBiFunction<T, Integer> bytes) {
    ToIntFunction<T> stored = rowBytes;
    rowBytes =
        row -> {
          int storedBytes = stored.applyAsInt(row);
          return storedBytes + bytes.applyAsInt(row, storedBytes);
        };
    return this;
  }

  /// Sets a hash that is faster than that of the encoded row, for rows that change often. It must
  /// depend on every component.
  public Table<T> withHash(ToLongBiFunction<T, RowHasher> fasterHash) {
    hash = fasterHash;
    return this;
  }

  private long hashEncoded(T row, RowHasher hasher) {
    return hasher.encoded(codec, row);
  }

  long hash(T row, RowHasher hasher) {
    return hash.applyAsLong(row, hasher);
  }

  /// Marks a table whose rows consist mostly of one value, which does not grow when it is decoded.
  public Table<T> withValues() {
    holdsValues = true;
    return this;
  }

  boolean holdsValues() {
    return holdsValues;
  }

  /// Marks a table whose changes somebody reads one by one and in order, as the history does with
  /// those of keys. Each takes memory until it is published, so a command must not change a row of
  /// it more often than its own length allows. See [Transaction] for the other tables.
  public Table<T> withOrderedChanges() {
    hasOrderedChanges = true;
    return this;
  }

  boolean hasOrderedChanges() {
    return hasOrderedChanges;
  }

  public String name() {
    return name;
  }

  int number() {
    return number;
  }

  MessageCodec<T> codec() {
    return codec;
  }

  ToLongFunction<T> indexOf() {
    return indexOf;
  }

  List<Index<T, ?>> indexes() {
    return indexes;
  }

  int rowBytes(T row) {
    int bytes = rowBytes.applyAsInt(row);
    return bytes <= REGION_BYTES / 2
        ? bytes
        : (int) Math.min(Math.ceilDiv(bytes, REGION_BYTES) * REGION_BYTES, Integer.MAX_VALUE);
  }

  /// The row's key in the primary index.
  Bytes primaryKey(T row) {
    Bytes primaryKey = indexes.getFirst().treeKey(row, Bytes.EMPTY);
    if (primaryKey == null) {
      throw new Invariant.Broken("a row of table " + name + " has no primary key");
    }
    return primaryKey;
  }

  @Override
  public String toString() {
    return name;
  }
}
