package org.consulkv.state.ca;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.state.RowCodec;
import org.consulkv.state.codec.CommandKind;
import org.consulkv.state.codec.ProtobufFields;

/// Encodes the root of the built-in certificate authority and its commands.
public final class CaCodec {
  private static final int CERTIFICATE = 1;
  private static final int PRIVATE_KEY = 2;
  private static final int GENERATION = 3;
  private static final int MODIFY_INDEX = 4;

  static final RowCodec<CaRoot> ROW =
      new RowCodec<>() {
        @Override
        public void write(CaRoot row, CodedOutputStream out) throws IOException {
          ProtobufFields.text(out, CERTIFICATE, row.certificate());
          ProtobufFields.bytes(out, PRIVATE_KEY, row.privateKey());
          ProtobufFields.number(out, GENERATION, row.generation());
          ProtobufFields.number(out, MODIFY_INDEX, row.modifyIndex());
        }

        @Override
        public CaRoot read(CodedInputStream in) throws IOException {
          String certificate = "";
          Bytes key = Bytes.EMPTY;
          long generation = 0;
          long modified = 0;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case CERTIFICATE -> certificate = in.readString();
              case PRIVATE_KEY -> key = ProtobufFields.readBytes(in);
              case GENERATION -> generation = in.readUInt64();
              case MODIFY_INDEX -> modified = in.readUInt64();
              default -> in.skipField(tag);
            }
          }
          return new CaRoot(certificate, key, generation, modified);
        }
      };

  public static final List<CommandKind<?>> KINDS =
      List.of(
          new CommandKind<>(
              120,
              CaCommand.Replace.class,
              _ -> 1024,
              (replace, out) -> ROW.write(replace.root(), out),
              in -> new CaCommand.Replace(ROW.read(in))));

  private CaCodec() {}
}
