package org.consulkv.dns.message;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.state.codec.ProtobufFields;

/// Encodes responses for other agents, which write them for their clients, in protobuf's wire
/// format. Unknown fields are ignored.
final class ResponseCodec {
  private static final int FLAGS = 1;
  private static final int QUESTION = 2;
  private static final int OPT = 3;
  private static final int SHUFFLED = 4;
  private static final int LIMIT = 5;
  private static final int CHOICE = 6;
  private static final int AUTHORITY = 7;
  private static final int EXTRA = 8;

  private static final int CHOICE_RECORD = 1;
  private static final int CHOICE_EXTRA = 2;
  private static final int CHOICE_FAR = 3;

  private static final int LIMITS = 4;

  private ResponseCodec() {}

  static Bytes encode(DnsResponse.Content content) {
    return Bytes.owning(
        ProtobufFields.message(
            256,
            out -> {
              ProtobufFields.number(out, FLAGS, content.flags());
              ProtobufFields.bytes(out, QUESTION, Bytes.owning(content.question()));
              ProtobufFields.bytes(out, OPT, Bytes.owning(content.opt()));
              ProtobufFields.flag(out, SHUFFLED, content.shuffled());
              DnsResponse.Limits limits = content.limits();
              out.writeInt32(LIMIT, limits.offered());
              out.writeInt32(LIMIT, limits.most());
              out.writeInt32(LIMIT, limits.bytes());
              out.writeInt32(LIMIT, limits.cutFlag());
              for (EncodedRecordGroup choice : content.choices()) {
                out.writeByteArray(CHOICE, encode(choice));
              }
              write(out, AUTHORITY, content.authority());
              write(out, EXTRA, content.extras());
            }));
  }

  private static byte[] encode(EncodedRecordGroup choice) {
    return ProtobufFields.message(
        128,
        out -> {
          write(out, CHOICE_RECORD, choice.records());
          write(out, CHOICE_EXTRA, choice.extras());
          ProtobufFields.flag(out, CHOICE_FAR, choice.far());
        });
  }

  private static void write(CodedOutputStream out, int field, EncodedRecord[] records)
      throws IOException {
    for (EncodedRecord record : records) {
      out.writeByteArray(field, record.encoded());
    }
  }

  /// @throws IOException if it is malformed
  static DnsResponse decode(Bytes encoded) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    int flags = 0;
    byte[] question = {};
    byte[] opt = {};
    boolean shuffled = false;
    List<Integer> limits = new ArrayList<>(LIMITS);
    List<EncodedRecordGroup> choices = new ArrayList<>();
    List<EncodedRecord> authority = new ArrayList<>();
    List<EncodedRecord> extras = new ArrayList<>();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case FLAGS -> flags = in.readUInt32();
        case QUESTION -> question = in.readByteArray();
        case OPT -> opt = in.readByteArray();
        case SHUFFLED -> shuffled = in.readBool();
        case LIMIT -> limits.add(in.readInt32());
        case CHOICE -> choices.add(choice(CodedInputStream.newInstance(in.readByteArray())));
        case AUTHORITY -> authority.add(EncodedRecord.decode(in.readByteArray()));
        case EXTRA -> extras.add(EncodedRecord.decode(in.readByteArray()));
        default -> in.skipField(tag);
      }
    }
    if (limits.size() != LIMITS) {
      throw new IOException(limits.size() + " limits");
    }
    return new DnsResponse(
        new DnsResponse.Content(
            flags,
            question,
            opt,
            choices.toArray(EncodedRecordGroup[]::new),
            shuffled,
            new DnsResponse.Limits(
                Math.min(limits.get(0), choices.size()),
                Math.min(limits.get(1), choices.size()),
                limits.get(2),
                limits.get(3)),
            authority.toArray(EncodedRecord[]::new),
            extras.toArray(EncodedRecord[]::new)));
  }

  private static EncodedRecordGroup choice(CodedInputStream in) throws IOException {
    List<EncodedRecord> records = new ArrayList<>(1);
    List<EncodedRecord> extras = new ArrayList<>(1);
    boolean far = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case CHOICE_RECORD -> records.add(EncodedRecord.decode(in.readByteArray()));
        case CHOICE_EXTRA -> extras.add(EncodedRecord.decode(in.readByteArray()));
        case CHOICE_FAR -> far = in.readBool();
        default -> in.skipField(tag);
      }
    }
    return new EncodedRecordGroup(
        records.toArray(EncodedRecord[]::new), extras.toArray(EncodedRecord[]::new), far);
  }
}
