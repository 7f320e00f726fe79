package org.consulkv.state.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.function.ToIntFunction;
import org.consulkv.state.Command;

/// The codec of one kind of command.
///
/// @param number its number in the log, which no other kind may ever get
/// @param size estimates the encoded size of a command in bytes
public record CommandKind<C extends Command>(
    int number, Class<C> type, ToIntFunction<C> size, Writer<C> writer, Reader<C> reader) {

  /// Writes the fields of a command.
  public interface Writer<C> {
    void write(C command, CodedOutputStream out) throws IOException;
  }

  /// Reads the fields of a command until the end of the input.
  public interface Reader<C> {
    C read(CodedInputStream in) throws IOException;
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
