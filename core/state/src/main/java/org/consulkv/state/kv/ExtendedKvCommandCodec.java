package org.consulkv.state.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consulkv.state.codec.CommandKind;
import org.consulkv.state.codec.DecodedFields;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.kv.ExtendedKvCommand.Expire;
import org.consulkv.state.kv.ExtendedKvCommand.Renew;
import org.consulkv.state.kv.ExtendedKvCommand.Write;

/// Encodes the commands for expiring keys and fencing numbers.
public final class ExtendedKvCommandCodec {
  public static final List<CommandKind<?>> KINDS =
      List.of(
          new CommandKind<>(
              11,
              Write.class,
              command -> 32 + kindOf(command).estimatedSize(command.write()),
              ExtendedKvCommandCodec::encodeWrite,
              ExtendedKvCommandCodec::decodeWrite),
          new CommandKind<>(
              12,
              Renew.class,
              command -> 32 + command.key().encoded().length(),
              (command, out) -> {
                ProtobufFields.bytes(out, 1, command.key().encoded());
                ProtobufFields.number(out, 2, command.ttl().toNanos());
              },
              in -> {
                DecodedFields fields = DecodedFields.read(in);
                return new Renew(new Key(fields.bytes(1)), Duration.ofNanos(fields.number(2)));
              }),
          new CommandKind<>(
              13,
              Expire.class,
              _ -> 8,
              (command, out) -> ProtobufFields.number(out, 1, command.limit()),
              in -> new Expire((int) DecodedFields.read(in).number(1))));

  private ExtendedKvCommandCodec() {}

  private static CommandKind<?> kindOf(Write command) {
    return KvCommandCodec.KINDS.stream()
        .filter(kind -> kind.type().isInstance(command.write()))
        .findFirst()
        .orElseThrow();
  }

  private static void encodeWrite(Write command, CodedOutputStream out) throws IOException {
    CommandKind<?> kind = kindOf(command);
    out.writeUInt32(1, kind.number());
    out.writeByteArray(2, kind.encode(command.write()));
    ProtobufFields.number(out, 3, command.ttl().toNanos());
  }

  private static Write decodeWrite(CodedInputStream in) throws IOException {
    DecodedFields fields = DecodedFields.read(in);
    CodedInputStream content = CodedInputStream.newInstance(fields.bytes(2).shared());
    for (CommandKind<?> kind : KvCommandCodec.KINDS) {
      if (kind.number() == fields.number(1)
          && kind.reader().read(content) instanceof KvCommand.ValueWrite write) {
        return new Write(write, Duration.ofNanos(fields.number(3)));
      }
    }
    throw new IOException("command kind " + fields.number(1) + " cannot have a TTL");
  }
}
