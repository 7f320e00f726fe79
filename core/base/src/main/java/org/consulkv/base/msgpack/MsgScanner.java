package org.consulkv.base.msgpack;

/// Finds the end of MessagePack values while their bytes arrive, without decoding them. It reads
/// the head of each value once, and again after each call in which the head was incomplete.
///
/// Threading: confined to one thread.
public final class MsgScanner {
  private long at;
  private long missing;
  private long values;
  private long containers;

  /// The index after the values that were scanned. It may be beyond the bytes that have arrived.
  public long position() {
    return at;
  }

  /// The number of values that were scanned, including nested ones and the keys of maps.
  public long values() {
    return values;
  }

  /// The number of lists and maps among the [#values].
  public long containers() {
    return containers;
  }

  /// Skips bytes that are not MessagePack.
  public void skip(long bytes) {
    at += bytes;
  }

  /// Adds to the number of values to scan.
  public void expect(long count) {
    missing += count;
  }

  /// Scans the expected values, as far as they have arrived.
  ///
  /// @param bytes the whole message so far; earlier bytes must not change between two calls
  /// @param length the number of bytes that have arrived
  /// @return whether all values have started; they end at [#position], which may be beyond `length`
  /// @throws MalformedException if the bytes are not MessagePack
  public boolean scan(byte[] bytes, int length) throws MalformedException {
    while (missing > 0 && at < length) {
      int head = (int) at;
      int type = bytes[head] & 0xff;
      int width = widthOfCount(type);
      if (head + 1 + width > length) {
        return false;
      }
      long count = 0;
      for (int i = 1; i <= width; i++) {
        count = (count << 8) | (bytes[head + i] & 0xff);
      }
      at += 1 + width + contentBytes(type, count);
      missing += nestedValues(type, count) - 1;
      values++;
      containers += (type & 0xe0) == 0x80 || (type & 0xfc) == 0xdc ? 1 : 0;
    }
    return missing == 0;
  }

  private static int widthOfCount(int type) {
    return switch (type) {
      case 0xc4, 0xd9 -> 1;
      case 0xc5, 0xda, 0xdc, 0xde -> 2;
      case 0xc6, 0xdb, 0xdd, 0xdf -> 4;
      default -> 0;
    };
  }

  private static long contentBytes(int type, long count) throws MalformedException {
    if (type < 0xa0 || type >= 0xe0) {
      return 0;
    }
    if (type < 0xc0) {
      return type & 0x1f;
    }
    return switch (type) {
      case 0xc0, 0xc2, 0xc3, 0xdc, 0xdd, 0xde, 0xdf -> 0;
      case 0xc4, 0xc5, 0xc6, 0xd9, 0xda, 0xdb -> count;
      case 0xcc, 0xd0 -> 1;
      case 0xcd, 0xd1 -> 2;
      case 0xca, 0xce, 0xd2 -> 4;
      case 0xcb, 0xcf, 0xd3 -> 8;
      default -> throw new MalformedException("unknown type of value " + type);
    };
  }

  private static long nestedValues(int type, long count) {
    return switch (type & 0xf0) {
      case 0x80 -> 2L * (type & 0x0f);
      case 0x90 -> type & 0x0f;
      case 0xd0 ->
          switch (type) {
            case 0xdc, 0xdd -> count;
            case 0xde, 0xdf -> 2 * count;
            default -> 0;
          };
      default -> 0;
    };
  }
}
