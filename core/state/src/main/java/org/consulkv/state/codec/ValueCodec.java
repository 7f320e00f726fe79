package org.consulkv.state.codec;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// Writes and reads the messages of `values.proto`, for generated code.
public final class ValueCodec {
  // Tags: the number of a field, and its wire type.
  private static final int FIRST_NUMBER = 1 << 3;
  private static final int SECOND_NUMBER = 2 << 3;
  private static final int FIRST_FIXED = 1 << 3 | 1;
  private static final int SECOND_FIXED = 2 << 3 | 1;
  private static final int FIRST_TEXT = 1 << 3 | 2;

  private ValueCodec() {}

  public static void writeDuration(Duration value, MessageWriter out) {
    if (!value.isZero()) {
      out.number(1, value.toNanos());
    }
  }

  public static Duration readDuration(MessageReader in) throws IOException {
    return Duration.ofNanos(readPair(in)[0]);
  }

  public static void writeInstant(Instant value, MessageWriter out) {
    long seconds = value.getEpochSecond();
    int nanos = value.getNano();
    if (seconds != 0) {
      out.number(1, seconds);
    }
    if (nanos != 0) {
      out.number(2, nanos);
    }
  }

  public static Instant readInstant(MessageReader in) throws IOException {
    long[] pair = readPair(in);
    try {
      return Instant.ofEpochSecond(pair[0], pair[1]);
    } catch (DateTimeException | ArithmeticException e) {
      throw new IOException("a time is out of range", e);
    }
  }

  public static void writeUuid(UUID value, MessageWriter out) {
    if (value.getMostSignificantBits() != 0) {
      out.fixed64(1, value.getMostSignificantBits());
    }
    if (value.getLeastSignificantBits() != 0) {
      out.fixed64(2, value.getLeastSignificantBits());
    }
  }

  public static UUID readUuid(MessageReader in) throws IOException {
    long[] pair = readPair(in);
    return new UUID(pair[0], pair[1]);
  }

  /// Reads a message of two numbers.
  private static long[] readPair(MessageReader in) throws IOException {
    long[] pair = new long[2];
    for (int tag = in.tag(); tag != 0; tag = in.tag()) {
      switch (tag) {
        case FIRST_NUMBER -> pair[0] = in.number();
        case SECOND_NUMBER -> pair[1] = in.number();
        case FIRST_FIXED -> pair[0] = in.fixed64();
        case SECOND_FIXED -> pair[1] = in.fixed64();
        default -> in.skip(tag);
      }
    }
    return pair;
  }

  public static void writeTexts(List<String> values, MessageWriter out) {
    for (String value : values) {
      out.text(1, value);
    }
  }

  public static List<String> readTexts(MessageReader in) throws IOException {
    List<String> values = new ArrayList<>();
    for (int tag = in.tag(); tag != 0; tag = in.tag()) {
      if (tag == FIRST_TEXT) {
        values.add(in.text());
      } else {
        in.skip(tag);
      }
    }
    return List.copyOf(values);
  }
}
