package org.consulkv.state;

import java.util.Optional;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// An order in which a table keeps its rows, and a way to find them. The first index of a table is
/// its primary one.
///
/// Threading: bound to its table when that is declared, immutable afterwards.
///
/// @param <T> type of the rows
/// @param <K> type of the key by which rows are found
public final class Index<T, K> {
  private final String name;
  private final boolean unique;
  private final Function<T, Optional<K>> keyOf;
  private final Function<K, Bytes> encode;

  private @Nullable Table<T> table;
  private int position;

  private Index(
      String name, boolean unique, Function<T, Optional<K>> keyOf, Function<K, Bytes> encode) {
    this.name = name;
    this.unique = unique;
    this.keyOf = keyOf;
    this.encode = encode;
  }

  /// An index in which each row has a different key.
  public static <T, K> Index<T, K> unique(
      String name, Function<T, K> keyOf, Function<K, Bytes> encode) {
    return new Index<>(name, true, row -> Optional.of(keyOf.apply(row)), encode);
  }

  /// An index in which several rows may have the same key. No encoded key may be a prefix of
  /// another.
  public static <T, K> Index<T, K> shared(
      String name, Function<T, K> keyOf, Function<K, Bytes> encode) {
    return new Index<>(name, false, row -> Optional.of(keyOf.apply(row)), encode);
  }

  /// Like [#shared], but without the rows that have no key.
  public static <T, K> Index<T, K> sparse(
      String name, Function<T, Optional<K>> keyOf, Function<K, Bytes> encode) {
    return new Index<>(name, false, keyOf, encode);
  }

  /// Like [#unique], but without the rows that have no key.
  public static <T, K> Index<T, K> sparseUnique(
      String name, Function<T, Optional<K>> keyOf, Function<K, Bytes> encode) {
    return new Index<>(name, true, keyOf, encode);
  }

  /// Encodes names as a key, by their [FoldedName]. Each name ends with a zero byte and contains
  /// none, so no key is a prefix of another with as many parts. Keys sort like their names.
  public static Bytes nameKey(String... parts) {
    Bytes plain = plainKey(parts);
    if (plain != null) {
      return plain;
    }
    StringBuilder joined = new StringBuilder();
    for (String part : parts) {
      joined.append(escaped(part)).append('\0');
    }
    return Bytes.utf8(joined.toString());
  }

  /// The key of names in printable ASCII, as nearly all are; null for others.
  private static @Nullable Bytes plainKey(String[] parts) {
    int length = 0;
    for (String part : parts) {
      length += part.length() + 1;
    }
    byte[] key = new byte[length];
    int at = 0;
    for (String part : parts) {
      for (int i = 0; i < part.length(); i++) {
        char letter = part.charAt(i);
        if (letter < ' ' || letter > '~') {
          return null;
        }
        key[at++] = (byte) Ascii.lower(letter);
      }
      at++;
    }
    return Bytes.owning(key);
  }

  /// The prefix of the keys of all names that start with this text.
  public static Bytes namePrefix(String start) {
    return Bytes.utf8(escaped(start));
  }

  /// The least key after all that start with the [#nameKey] of this name.
  public static Bytes afterName(String name) {
    return Bytes.utf8(escaped(name) + '\1');
  }

  /// Stored names have no control characters, but those in lookups may.
  private static String escaped(String name) {
    return FoldedName.fold(name).replace("\1", "\1\2").replace("\0", "\1\1");
  }

  /// Encodes a number so that the order of the bytes is that of the numbers.
  public static Bytes numberKey(long number) {
    byte[] bytes = new byte[Long.BYTES];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (number >>> (56 - 8 * i));
    }
    return Bytes.owning(bytes);
  }

  /// As [#numberKey], with five bits in each byte, for a table that is used as a queue. Each write
  /// adds a child to one node of its tree and removes one from another, which is cheaper with 32
  /// children than with 256.
  public static Bytes sequenceKey(long number) {
    byte[] digits = new byte[Math.ceilDiv(Long.SIZE, 5)];
    for (int i = 0; i < digits.length; i++) {
      digits[digits.length - 1 - i] = (byte) ((number >>> (5 * i)) & 31);
    }
    return Bytes.owning(digits);
  }

  public Table<T> table() {
    if (table == null) {
      throw new IllegalStateException("index " + name + " belongs to no table");
    }
    return table;
  }

  int position() {
    return position;
  }

  void bind(Table<T> owner, int at) {
    table = owner;
    position = at;
  }

  Bytes encode(K key) {
    return encode.apply(key);
  }

  /// The key of a row in this index's tree; null if the index leaves it out.
  @Nullable Bytes treeKey(T row, Bytes primaryKey) {
    Optional<K> key = keyOf.apply(row);
    if (key.isEmpty()) {
      return null;
    }
    Bytes encoded = encode.apply(key.get());
    return unique ? encoded : encoded.concat(primaryKey);
  }

  @Override
  public String toString() {
    return (table == null ? "?" : table.name()) + "." + name;
  }
}
