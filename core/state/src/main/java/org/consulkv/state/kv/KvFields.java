package org.consulkv.state.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import org.consulkv.ports.Bytes;
import org.consulkv.state.codec.ProtobufFields;

/// The fields that all commands and transaction operations on keys are encoded with; each uses some
/// of them.
///
/// @param verb number of the `KvVerb`; only in transactions
/// @param ttlNanos only in transactions
public record KvFields(
    Key key, Bytes value, long flags, long index, String session, int verb, long ttlNanos) {
  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int FLAGS = 3;
  private static final int INDEX = 4;
  private static final int SESSION = 5;
  private static final int VERB = 6;
  private static final int TTL = 7;

  /// Upper bound for the size of all fields except key, value and session.
  private static final int OTHER_FIELDS_BYTES = 64;

  public void write(CodedOutputStream out) throws IOException {
    ProtobufFields.bytes(out, KEY, key.encoded());
    ProtobufFields.bytes(out, VALUE, value);
    ProtobufFields.number(out, FLAGS, flags);
    ProtobufFields.number(out, INDEX, index);
    ProtobufFields.text(out, SESSION, session);
    ProtobufFields.number(out, VERB, verb);
    ProtobufFields.number(out, TTL, ttlNanos);
  }

  /// Upper bound for the encoded size in bytes.
  public int size() {
    return OTHER_FIELDS_BYTES + key.encoded().length() + value.length() + 3 * session.length();
  }

  public static KvFields read(CodedInputStream in) throws IOException {
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    long flags = 0;
    long index = 0;
    String session = "";
    int verb = 0;
    long ttlNanos = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case KEY -> key = ProtobufFields.readBytes(in);
        case VALUE -> value = ProtobufFields.readBytes(in);
        case FLAGS -> flags = in.readUInt64();
        case INDEX -> index = in.readUInt64();
        case SESSION -> session = in.readString();
        case VERB -> verb = in.readUInt32();
        case TTL -> ttlNanos = in.readUInt64();
        default -> in.skipField(tag);
      }
    }
    return new KvFields(new Key(key), value, flags, index, session, verb, ttlNanos);
  }
}
