package org.consulkv.base.msgpack;

import java.util.Arrays;
import org.consulkv.base.binary.Bytes;

/// Encodes MessagePack in its old form, which has one type for strings and bytes, without 8-bit
/// lengths. This is what Serf writes; it does not accept every value of the new form.
///
/// Threading: confined to one thread.
public final class MsgWriter {
  private byte[] array = new byte[128];
  private int length;

  /// Writes the byte before the MessagePack data that has the type of the message.
  public MsgWriter type(int type) {
    return put(type);
  }

  /// Starts a map; as many pairs of a name and a value must follow.
  public MsgWriter map(int entries) {
    if (entries < 16) {
      return put(0x80 | entries);
    }
    return entries < 1 << 16 ? put(0xde).number(entries, 2) : put(0xdf).number(entries, 4);
  }

  /// Starts a list; as many values must follow.
  public MsgWriter array(int values) {
    if (values < 16) {
      return put(0x90 | values);
    }
    return values < 1 << 16 ? put(0xdc).number(values, 2) : put(0xdd).number(values, 4);
  }

  /// The number of bytes written so far.
  public int length() {
    return length;
  }

  /// Inserts the head of a list or map whose size was not known when its content began.
  ///
  /// @param position the [#length] at that time
  public MsgWriter insert(int position, Bytes head) {
    reserve(head.length());
    System.arraycopy(array, position, array, position + head.length(), length - position);
    System.arraycopy(head.shared(), 0, array, position, head.length());
    length += head.length();
    return this;
  }

  public MsgWriter text(String text) {
    return raw(Bytes.utf8(text));
  }

  public MsgWriter raw(Bytes bytes) {
    int n = bytes.length();
    if (n < 32) {
      put(0xa0 | n);
    } else if (n < 1 << 16) {
      put(0xda).number(n, 2);
    } else {
      put(0xdb).number(n, 4);
    }
    return append(bytes);
  }

  /// Writes the shortest form, like Serf.
  public MsgWriter integer(long value) {
    if (value < 0) {
      return value >= -32 ? put((int) value) : put(0xd3).number(value, 8);
    }
    if (value < 1 << 7) {
      return put((int) value);
    }
    if (value < 1 << 8) {
      return put(0xcc).number(value, 1);
    }
    if (value < 1 << 16) {
      return put(0xcd).number(value, 2);
    }
    return value < 1L << 32 ? put(0xce).number(value, 4) : put(0xcf).number(value, 8);
  }

  /// Like [#integer], for an unsigned 64-bit number.
  public MsgWriter unsigned(long value) {
    return value < 0 ? put(0xcf).number(value, 8) : integer(value);
  }

  public MsgWriter bool(boolean value) {
    return put(value ? 0xc3 : 0xc2);
  }

  public MsgWriter real(double value) {
    return put(0xcb).number(Double.doubleToRawLongBits(value), 8);
  }

  public MsgWriter nil() {
    return put(0xc0);
  }

  /// Writes bytes as they are: encoded MessagePack, or data outside of it.
  public MsgWriter append(Bytes bytes) {
    reserve(bytes.length());
    System.arraycopy(bytes.shared(), 0, array, length, bytes.length());
    length += bytes.length();
    return this;
  }

  /// Writes a big-endian number of `width` bytes that is not MessagePack.
  public MsgWriter number(long value, int width) {
    reserve(width);
    for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) {
      array[length++] = (byte) (value >> shift);
    }
    return this;
  }

  public Bytes toBytes() {
    return Bytes.owning(Arrays.copyOf(array, length));
  }

  private MsgWriter put(int value) {
    reserve(1);
    array[length++] = (byte) value;
    return this;
  }

  private void reserve(int more) {
    if (length + more > array.length) {
      array = Arrays.copyOf(array, Math.max(length + more, 2 * array.length));
    }
  }
}
