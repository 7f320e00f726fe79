package org.consulkv.state.history;

import java.time.Duration;
import java.util.List;
import org.consulkv.state.codec.CommandKind;
import org.consulkv.state.codec.DecodedFields;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.history.HistoryCommand.Configure;
import org.consulkv.state.history.HistoryCommand.Prune;
import org.consulkv.state.history.HistoryCommand.Purge;
import org.consulkv.state.history.HistoryCommand.Rollback;
import org.consulkv.state.kv.Key;

/// Encodes the commands of the history.
public final class HistoryCommandCodec {
  public static final List<CommandKind<?>> KINDS =
      List.of(
          new CommandKind<>(
              14,
              Configure.class,
              _ -> 48,
              (command, out) -> {
                ProtobufFields.number(out, 1, command.retention().maxAge().toNanos());
                ProtobufFields.number(out, 2, command.retention().maxVersions());
                ProtobufFields.number(out, 3, command.retention().maxBytes());
                ProtobufFields.number(out, 4, command.timeMillis());
              },
              in -> {
                DecodedFields fields = DecodedFields.read(in);
                return new Configure(
                    new HistoryRetention(
                        Duration.ofNanos(fields.number(1)), fields.number(2), fields.number(3)),
                    fields.number(4));
              }),
          new CommandKind<>(
              15,
              Prune.class,
              _ -> 24,
              (command, out) -> {
                ProtobufFields.number(out, 1, command.upToMillis());
                ProtobufFields.number(out, 2, command.limit());
              },
              in -> {
                DecodedFields fields = DecodedFields.read(in);
                return new Prune(fields.number(1), (int) fields.number(2));
              }),
          new CommandKind<>(
              16,
              Rollback.class,
              command -> 32 + command.key().encoded().length(),
              (command, out) -> {
                ProtobufFields.bytes(out, 1, command.key().encoded());
                ProtobufFields.flag(out, 2, command.recurse());
                ProtobufFields.flag(out, 3, command.point().isTime());
                ProtobufFields.number(out, 4, command.point().value());
              },
              in -> {
                DecodedFields fields = DecodedFields.read(in);
                return new Rollback(
                    new Key(fields.bytes(1)),
                    fields.number(2) != 0,
                    new HistoryPoint(fields.number(3) != 0, fields.number(4)));
              }),
          new CommandKind<>(
              17,
              Purge.class,
              command -> 16 + command.key().encoded().length(),
              (command, out) -> ProtobufFields.bytes(out, 1, command.key().encoded()),
              in -> new Purge(new Key(DecodedFields.read(in).bytes(1)))));

  private HistoryCommandCodec() {}
}
