package org.consulkv.state.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.consulkv.ports.Bytes;
import org.jspecify.annotations.Nullable;

/// The numbers and byte strings of a small protobuf message without repeated fields. Missing fields
/// have their default value; unknown ones are skipped.
///
/// Threading: immutable after it was read.
public final class DecodedFields {
  private static final int GREATEST_FIELD = 9;

  private final long[] numbers = new long[GREATEST_FIELD + 1];
  private final @Nullable Bytes[] strings = new Bytes[GREATEST_FIELD + 1];

  private DecodedFields() {}

  /// Reads until the end of the input.
  public static DecodedFields read(CodedInputStream in) throws IOException {
    var fields = new DecodedFields();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = ProtobufFields.field(tag);
      int type = WireFormat.getTagWireType(tag);
      if (field <= GREATEST_FIELD && type == WireFormat.WIRETYPE_VARINT) {
        fields.numbers[field] = in.readUInt64();
      } else if (field <= GREATEST_FIELD && type == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        fields.strings[field] = ProtobufFields.readBytes(in);
      } else {
        in.skipField(tag);
      }
    }
    return fields;
  }

  public long number(int field) {
    return numbers[field];
  }

  public Bytes bytes(int field) {
    Bytes value = strings[field];
    return value == null ? Bytes.EMPTY : value;
  }

  public String text(int field) {
    Bytes value = strings[field];
    return value == null ? "" : value.toUtf8();
  }
}
