package org.consulkv.state.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;

/// The codec of one kind of command.
///
/// @param number its number in the log, which no other kind may ever get
/// @param size estimates the encoded size of a command in bytes
/// @param since the [StateVersion] that introduced the kind
/// @param fields returns the version that introduced the newest field that a command uses
public record CommandKind<C extends Command>(
    int number,
    Class<C> type,
    ToIntFunction<C> size,
    Writer<C> writer,
    Reader<C> reader,
    int since,
    ToIntFunction<C> fields) {

  /// A kind that exists since the first version.
  public CommandKind(
      int number, Class<C> type, ToIntFunction<C> size, Writer<C> writer, Reader<C> reader) {
    this(number, type, size, writer, reader, StateVersion.FIRST, _ -> StateVersion.FIRST);
  }

  /// Kinds that a later version introduced.
  public static List<CommandKind<?>> since(int version, CommandKind<?>... kinds) {
    return Stream.of(kinds).<CommandKind<?>>map(kind -> kind.introducedBy(version)).toList();
  }

  private CommandKind<C> introducedBy(int version) {
    return new CommandKind<>(number, type, size, writer, reader, version, fields);
  }

  /// The same kind with fields that later versions introduced, and that older releases would lose.
  public CommandKind<C> withFields(ToIntFunction<C> versions) {
    return new CommandKind<>(number, type, size, writer, reader, since, versions);
  }

  /// Writes the fields of a command.
  public interface Writer<C> {
    void write(C command, CodedOutputStream out) throws IOException;
  }

  /// Reads the fields of a command until the end of the input.
  public interface Reader<C> {
    C read(CodedInputStream in) throws IOException;
  }

  /// The version that the state must have before this command is proposed.
  int version(Command command) {
    return Math.max(since, fields.applyAsInt(type.cast(command)));
  }

  public int estimatedSize(Command command) {
    return size.applyAsInt(type.cast(command));
  }

  /// Encodes the fields of a command of this kind.
  public byte[] encode(Command command) {
    C typed = type.cast(command);
    return ProtobufFields.message(size.applyAsInt(typed), out -> writer.write(typed, out));
  }
}
