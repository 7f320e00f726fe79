package org.consulkv.state.restore;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.state.codec.CommandKind;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.restore.RestoreCommand.Begin;
import org.consulkv.state.restore.RestoreCommand.Chunk;
import org.consulkv.state.restore.RestoreCommand.Commit;
import org.consulkv.state.restore.RestoreCommand.Copy;

/// Encodes the steps of a restore.
public final class RestoreCommandCodec {
  private static final int UPLOAD = 1;
  private static final int NUMBER = 2;
  private static final int DATA = 3;

  public static final List<CommandKind<?>> KINDS =
      List.of(
          new CommandKind<>(
              60,
              Begin.class,
              begin -> 32,
              (begin, out) -> new Fields(begin.upload(), 0, Bytes.EMPTY).write(out),
              in -> new Begin(Fields.read(in).upload)),
          new CommandKind<>(
              61,
              Chunk.class,
              chunk -> 64 + chunk.data().length(),
              (chunk, out) -> new Fields(chunk.upload(), chunk.sequence(), chunk.data()).write(out),
              in -> {
                Fields fields = Fields.read(in);
                return new Chunk(fields.upload, fields.number, fields.data);
              }),
          new CommandKind<Commit>(
              62,
              Commit.class,
              commit -> 256,
              RestoreCommandCodec::write,
              RestoreCommandCodec::readCommit));

  private RestoreCommandCodec() {}

  private static void write(Commit commit, CodedOutputStream out) throws IOException {
    Copy copy = commit.copy();
    byte[] data =
        copy == null
            ? new byte[0]
            : ProtobufFields.message(
                192,
                inner -> {
                  inner.writeBool(1, copy.overwrite()); // also if false: no data means no copy
                  ProtobufFields.texts(inner, 2, copy.kept());
                  ProtobufFields.number(inner, 3, copy.keptAtIndex());
                });
    new Fields(commit.upload(), commit.chunks(), Bytes.owning(data)).write(out);
  }

  private static Commit readCommit(CodedInputStream in) throws IOException {
    Fields fields = Fields.read(in);
    return new Commit(
        fields.upload,
        fields.number,
        fields.data.isEmpty()
            ? null
            : readCopy(CodedInputStream.newInstance(fields.data.shared())));
  }

  private static Copy readCopy(CodedInputStream in) throws IOException {
    boolean overwrite = false;
    List<String> kept = new ArrayList<>();
    long keptAtIndex = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case 1 -> overwrite = in.readBool();
        case 2 -> kept.add(in.readString());
        case 3 -> keptAtIndex = in.readUInt64();
        default -> in.skipField(tag);
      }
    }
    return new Copy(overwrite, kept, keptAtIndex);
  }

  /// The fields that all steps are encoded with; each uses some of them.
  private record Fields(long upload, long number, Bytes data) {
    void write(CodedOutputStream out) throws IOException {
      ProtobufFields.number(out, UPLOAD, upload);
      ProtobufFields.number(out, NUMBER, number);
      ProtobufFields.bytes(out, DATA, data);
    }

    static Fields read(CodedInputStream in) throws IOException {
      long upload = 0;
      long number = 0;
      Bytes data = Bytes.EMPTY;
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (ProtobufFields.field(tag)) {
          case UPLOAD -> upload = in.readUInt64();
          case NUMBER -> number = in.readUInt64();
          case DATA -> data = ProtobufFields.readBytes(in);
          default -> in.skipField(tag);
        }
      }
      return new Fields(upload, number, data);
    }
  }
}
