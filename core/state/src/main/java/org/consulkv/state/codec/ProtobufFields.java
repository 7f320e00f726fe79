package org.consulkv.state.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.jspecify.annotations.Nullable;

/// Reads and writes protobuf messages without generated code. Fields with a default value are
/// omitted.
public final class ProtobufFields {
  /// The encoder flushes its buffer unless a tag and a number fit into it.
  private static final int SLACK_BYTES = 32;

  private ProtobufFields() {}

  /// Writes the fields of a message.
  public interface Body {
    void writeTo(CodedOutputStream out) throws IOException;
  }

  /// Encodes a message.
  ///
  /// @param sizeHint estimated size in bytes; if it is too small, the bytes are copied more often
  public static byte[] message(int sizeHint, Body body) {
    var encoded = new Encoded();
    CodedOutputStream out = CodedOutputStream.newInstance(encoded, sizeHint + SLACK_BYTES);
    try {
      body.writeTo(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot encode a message", e);
    }
    return encoded.bytes();
  }

  /// Collects a message. One that fits into the encoder's buffer arrives at once and is copied only
  /// then.
  private static final class Encoded extends ByteArrayOutputStream {
    Encoded() {
      super(0);
    }

    byte[] bytes() {
      return count == buf.length ? buf : toByteArray();
    }
  }

  /// The field number in a tag.
  public static int field(int tag) {
    return WireFormat.getTagFieldNumber(tag);
  }

  public static void text(CodedOutputStream out, int field, String value) throws IOException {
    if (!value.isEmpty()) {
      writeText(out, field, value);
    }
  }

  /// Writes the same bytes as `writeString`, whose first call opens every jar to look for classes
  /// of Android (ADR 0261).
  private static void writeText(CodedOutputStream out, int field, String value) throws IOException {
    out.writeByteArray(field, value.getBytes(UTF_8));
  }

  public static void bytes(CodedOutputStream out, int field, Bytes value) throws IOException {
    if (!value.isEmpty()) {
      out.writeByteArray(field, value.shared());
    }
  }

  public static void number(CodedOutputStream out, int field, long value) throws IOException {
    if (value != 0) {
      out.writeUInt64(field, value);
    }
  }

  public static void flag(CodedOutputStream out, int field, boolean value) throws IOException {
    if (value) {
      out.writeBool(field, true);
    }
  }

  public static void texts(CodedOutputStream out, int field, List<String> values)
      throws IOException {
    for (String value : values) {
      writeText(out, field, value);
    }
  }

  /// A list that may be absent, which is not the same as empty.
  ///
  /// @param present number of the field that marks the list as present
  public static void texts(
      CodedOutputStream out, int field, int present, @Nullable List<String> values)
      throws IOException {
    if (values != null) {
      out.writeBool(present, true);
      texts(out, field, values);
    }
  }

  /// Adds an element of a list whose elements need much more memory than their encoding.
  ///
  /// @throws IOException if the list is full
  public static <T> void add(List<T> list, T element, int limit, String name) throws IOException {
    if (list.size() == limit) {
      throw new IOException("more than " + limit + " " + name);
    }
    list.add(element);
  }

  public static Bytes readBytes(CodedInputStream in) throws IOException {
    return Bytes.owning(in.readByteArray());
  }
}
