package org.consulkv.gossip.wire;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;

/// LZW compression with 8-bit literals and codes of 9 to 12 bits, least significant bit first, as
/// in GIF.
///
/// @see "Welch: A Technique for High-Performance Data Compression, 1984"
final class Lzw {
  private static final int CLEAR = 256;
  private static final int END = 257;
  private static final int FIRST_WIDTH = 9;
  private static final int WIDEST = 12;
  private static final int LAST_CODE = (1 << WIDEST) - 1;

  private Lzw() {}

  static Bytes compress(Bytes plain) {
    return new Encoder(plain.length()).encode(plain);
  }

  /// @param limit maximum length of the result, because a few bytes can expand to gigabytes
  /// @throws MalformedException if the data is malformed, or expands beyond the limit
  static Bytes expand(Bytes compressed, int limit) throws MalformedException {
    return new Decoder(compressed, limit).decode();
  }

  private static final class Encoder {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /// A hash table with linear probing, at most half full. A slot has a sequence (the code of its
    /// prefix and its last byte) above the code for it, or 0.
    private final int[] slots;

    private int bits;
    private int bitCount;
    private int width = FIRST_WIDTH;
    private int last = END;

    Encoder(int plainBytes) {
      slots = new int[4 * Integer.highestOneBit(Math.clamp(plainBytes, 1, LAST_CODE))];
    }

    /// The slot that has the sequence, or the free one where it belongs.
    private int slotOf(int sequence) {
      int at = ((sequence * 0x9e3779b1) >>> 16) & (slots.length - 1);
      while (slots[at] != 0 && (slots[at] >>> WIDEST) != sequence) {
        at = (at + 1) & (slots.length - 1);
      }
      return at;
    }

    Bytes encode(Bytes plain) {
      emit(CLEAR);
      if (!plain.isEmpty()) {
        int prefix = plain.at(0);
        for (int i = 1; i < plain.length(); i++) {
          int value = plain.at(i);
          int longer = slots[slotOf((prefix << 8) | value)] & LAST_CODE;
          if (longer != 0) {
            prefix = longer;
          } else {
            emit(prefix);
            define((prefix << 8) | value);
            prefix = value;
          }
        }
        emit(prefix);
        define(-1);
      }
      emit(END);
      if (bitCount > 0) {
        out.write(bits);
      }
      return Bytes.owning(out.toByteArray());
    }

    /// Assigns the next code to the sequence; a negative one only advances the counter, as the
    /// decoder does.
    private void define(int sequence) {
      last++;
      if (last == 1 << width) {
        width++;
      }
      if (last == LAST_CODE) {
        emit(CLEAR);
        width = FIRST_WIDTH;
        last = END;
        Arrays.fill(slots, 0);
      } else if (sequence >= 0) {
        slots[slotOf(sequence)] = (sequence << WIDEST) | last;
      }
    }

    private void emit(int code) {
      bits |= code << bitCount;
      bitCount += width;
      while (bitCount >= 8) {
        out.write(bits);
        bits >>>= 8;
        bitCount -= 8;
      }
    }
  }

  private static final class Decoder {
    private final Bytes in;
    private final int limit;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final int[] prefixes = new int[1 << WIDEST];
    private final byte[] suffixes = new byte[1 << WIDEST];
    private final byte[] stack = new byte[1 << WIDEST];
    private int at;
    private int bits;
    private int bitCount;
    private int width = FIRST_WIDTH;

    /// The code that will be assigned to the next sequence.
    private int next = END + 1;

    Decoder(Bytes in, int limit) {
      this.in = in;
      this.limit = limit;
    }

    Bytes decode() throws MalformedException {
      int previous = -1;
      int first = 0;
      for (int code = read(); code != END; code = read()) {
        if (code == CLEAR) {
          width = FIRST_WIDTH;
          next = END + 1;
          previous = -1;
          continue;
        }
        if (code > next || (code == next && previous < 0) || (previous < 0 && code > CLEAR)) {
          throw new MalformedException("LZW: undefined code");
        }
        first = write(code == next ? previous : code, code == next ? first : -1);
        if (previous >= 0 && next <= LAST_CODE) {
          prefixes[next] = previous;
          suffixes[next] = (byte) first;
          next++;
        }
        if (next == 1 << width && width < WIDEST) {
          width++;
        }
        previous = code;
      }
      return Bytes.owning(out.toByteArray());
    }

    /// Writes the sequence of the code, followed by the byte `more` unless that is negative.
    ///
    /// @return the first byte of the sequence
    private int write(int code, int more) throws MalformedException {
      int depth = stack.length;
      int rest = code;
      while (rest >= CLEAR) {
        stack[--depth] = suffixes[rest];
        rest = prefixes[rest];
      }
      if (out.size() + stack.length - depth + 2 > limit) {
        throw new MalformedException("LZW: data expands to more than " + limit + " bytes");
      }
      out.write(rest);
      out.write(stack, depth, stack.length - depth);
      if (more >= 0) {
        out.write(more);
      }
      return rest;
    }

    private int read() throws MalformedException {
      while (bitCount < width) {
        if (at == in.length()) {
          throw MalformedException.truncated();
        }
        bits |= in.at(at++) << bitCount;
        bitCount += 8;
      }
      int code = bits & ((1 << width) - 1);
      bits >>>= width;
      bitCount -= width;
      return code;
    }
  }
}
