package org.consulkv.base.msgpack;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;

/// Decodes MessagePack, in the old and the new form, to [Long], [Double], [Boolean], [Bytes],
/// lists, [MsgMap] and null.
///
/// Threading: confined to one thread.
public final class MsgReader {
  /// Default maximum nesting of lists and maps.
  private static final int MAX_DEPTH = 16;

  /// Maximum number of values within one value. A value of one byte can occupy a hundred bytes of
  /// memory.
  private static final int MAX_VALUES = 1 << 18;

  /// Longer lists grow while they are read, because the message may claim more values than it has.
  private static final int MAX_PREALLOCATED = 64;

  private final byte[] array;
  private final int end;
  private final int maxDepth;
  private int at;
  private int valuesRead;

  public MsgReader(Bytes bytes) {
    this(bytes, MAX_DEPTH);
  }

  /// @param maxDepth maximum nesting of lists and maps
  public MsgReader(Bytes bytes, int maxDepth) {
    this.maxDepth = maxDepth;
    array = bytes.shared();
    end = array.length;
  }

  /// The number of bytes that were not read yet.
  public int remaining() {
    return end - at;
  }

  /// Returns to the position at which [#remaining] had this value.
  public void rewind(int remaining) {
    at = end - remaining;
  }

  /// Reads these bytes if they are next, and returns whether they were.
  public boolean consume(Bytes expected) {
    int length = expected.length();
    if (length > remaining()
        || !Arrays.equals(array, at, at + length, expected.shared(), 0, length)) {
      return false;
    }
    at += length;
    return true;
  }

  /// Reads the byte before the MessagePack data that has the type of the message.
  ///
  /// @throws MalformedException if there is no byte left
  public int type() throws MalformedException {
    return (int) number(1);
  }

  /// @throws MalformedException if the next value is not a map, or is incomplete
  public MsgMap map() throws MalformedException {
    if (value(0) instanceof MsgMap map) {
      return map;
    }
    throw new MalformedException("expected a map");
  }

  /// Reads the head of a map, and returns its number of entries. Returns -1 and reads nothing if
  /// the next value is no map.
  public long mapSize() throws MalformedException {
    int type = type();
    if ((type & 0xf0) == 0x80) {
      return type & 0x0f;
    }
    if (type == 0xde || type == 0xdf) {
      return number(type == 0xde ? 2 : 4);
    }
    at--;
    return -1;
  }

  /// Skips a value without building it.
  public void skip() throws MalformedException {
    var scanner = new MsgScanner();
    scanner.skip(at);
    scanner.expect(1);
    if (!scanner.scan(array, end) || scanner.position() > end) {
      throw MalformedException.truncated();
    }
    at = (int) scanner.position();
  }

  /// Reads bytes that are not MessagePack.
  ///
  /// @throws MalformedException if there are fewer bytes left
  public Bytes bytes(int count) throws MalformedException {
    if (count < 0 || count > remaining()) {
      throw MalformedException.truncated();
    }
    Bytes bytes = Bytes.owning(Arrays.copyOfRange(array, at, at + count));
    at += count;
    return bytes;
  }

  /// Reads an unsigned big-endian number of `width` bytes that is not MessagePack.
  public long number(int width) throws MalformedException {
    if (width > remaining()) {
      throw MalformedException.truncated();
    }
    long value = 0;
    for (int i = 0; i < width; i++) {
      value = (value << 8) | (array[at++] & 0xff);
    }
    return value;
  }

  /// Reads a value of any type.
  ///
  /// @throws MalformedException if it is malformed or incomplete
  public @Nullable Object value() throws MalformedException {
    return value(0);
  }

  private @Nullable Object value(int depth) throws MalformedException {
    if (depth > maxDepth) {
      throw new MalformedException("the values are nested too deeply");
    }
    valuesRead = depth == 0 ? 1 : valuesRead + 1;
    if (valuesRead > MAX_VALUES) {
      throw new MalformedException("more than " + MAX_VALUES + " values");
    }
    int type = type();
    if (type < 0x80) {
      return (long) type;
    }
    if (type >= 0xe0) {
      return (long) (byte) type;
    }
    return switch (type & 0xf0) {
      case 0x80 -> entries(type & 0x0f, depth);
      case 0x90 -> values(type & 0x0f, depth);
      case 0xa0, 0xb0 -> bytes(type & 0x1f);
      default -> sized(type, depth);
    };
  }

  private @Nullable Object sized(int type, int depth) throws MalformedException {
    return switch (type) {
      case 0xc0 -> null;
      case 0xc2 -> false;
      case 0xc3 -> true;
      case 0xc4, 0xd9 -> bytes((int) number(1));
      case 0xc5, 0xda -> bytes((int) number(2));
      case 0xc6, 0xdb -> bytes((int) number(4));
      case 0xca -> (double) Float.intBitsToFloat((int) number(4));
      case 0xcb -> Double.longBitsToDouble(number(8));
      case 0xcc -> number(1);
      case 0xcd -> number(2);
      case 0xce -> number(4);
      case 0xcf, 0xd3 -> number(8);
      case 0xd0 -> (long) (byte) number(1);
      case 0xd1 -> (long) (short) number(2);
      case 0xd2 -> (long) (int) number(4);
      case 0xdc -> values((int) number(2), depth);
      case 0xdd -> values((int) number(4), depth);
      case 0xde -> entries((int) number(2), depth);
      case 0xdf -> entries((int) number(4), depth);
      default -> throw new MalformedException("unknown type of value " + type);
    };
  }

  private List<@Nullable Object> values(int count, int depth) throws MalformedException {
    requireRoom(count);
    List<@Nullable Object> values = new ArrayList<>(Math.min(count, MAX_PREALLOCATED));
    for (int i = 0; i < count; i++) {
      values.add(value(depth + 1));
    }
    return values;
  }

  private MsgMap entries(int count, int depth) throws MalformedException {
    requireRoom(count);
    Map<String, @Nullable Object> entries = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      if (!(value(depth + 1) instanceof Bytes name)) {
        throw new MalformedException("the keys of a map must be strings");
      }
      entries.put(name.toUtf8(), value(depth + 1));
    }
    return new MsgMap(entries);
  }

  /// Rejects counts that the remaining bytes cannot hold: every value has at least one byte.
  private void requireRoom(int count) throws MalformedException {
    if (count < 0 || count > remaining()) {
      throw MalformedException.truncated();
    }
  }
}
