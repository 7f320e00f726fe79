package org.consulkv.state.kv;

import java.util.Arrays;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;

/// The key of an entry: any bytes, usually UTF-8 text with slashes. Only a prefix may be empty.
public record Key(Bytes encoded) implements Comparable<Key> {

  /// The prefix of all keys.
  public static final Key EMPTY = new Key(Bytes.EMPTY);

  public static Key of(String text) {
    return new Key(Bytes.utf8(text));
  }

  public String text() {
    return encoded.toUtf8();
  }

  /// The least key that is greater than this one.
  public Key successor() {
    return new Key(encoded.concat(Bytes.owning(new byte[1])));
  }

  /// The least key that is greater than all keys with this prefix; empty if there is none.
  public Optional<Key> endOfPrefix() {
    for (int i = encoded.length() - 1; i >= 0; i--) {
      if (encoded.at(i) != 0xff) {
        byte[] end = Arrays.copyOf(encoded.shared(), i + 1);
        end[i]++;
        return Optional.of(new Key(Bytes.owning(end)));
      }
    }
    return Optional.empty();
  }

  @Override
  public int compareTo(Key other) {
    return encoded.compareTo(other.encoded);
  }

  @Override
  public String toString() {
    return encoded.toString();
  }
}
