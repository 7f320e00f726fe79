package org.consulkv.state.codec;

import java.io.IOException;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;

/// Writes and reads one kind of command, row or message between agents. The build generates the
/// implementations from the `.proto` files.
public abstract class MessageCodec<T> {
  private final Class<T> type;
  private final int kind;
  private final String table;

  protected MessageCodec(Class<T> type, int kind, String table) {
    this.type = type;
    this.kind = kind;
    this.table = table;
  }

  public final Class<T> type() {
    return type;
  }

  /// The number of the command in the log; 0 for other messages.
  public final int kind() {
    return kind;
  }

  /// The name of the row's table in snapshots; empty for other messages.
  public final String table() {
    return table;
  }

  public abstract void write(T value, MessageWriter out);

  protected abstract T readFields(MessageReader in) throws IOException;

  /// Reads until the end of the message.
  ///
  /// @throws IOException if it is malformed or exceeds a limit, or a record rejects its values
  public final T read(MessageReader in) throws IOException {
    try {
      return readFields(in);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  public final byte[] encode(T value) {
    var out = new MessageWriter();
    write(value, out);
    return out.toByteArray();
  }

  public final Bytes toBytes(T value) {
    return Bytes.owning(encode(value));
  }

  /// Decodes a request of another agent, or a part of one.
  ///
  /// @throws RpcException with the reason `REFUSED` if it is malformed
  public final T decodeRequest(Bytes encoded) {
    try {
      return decode(encoded.shared());
    } catch (IOException e) {
      throw new RpcException(
          RpcException.Reason.REFUSED, "malformed request: " + e.getMessage(), e);
    }
  }

  /// Returns a codec for another type, whose values are sent as these messages.
  ///
  /// @param other the class of those values
  @SuppressWarnings("unchecked") // there are no class literals of generic types
  public final <U> MessageCodec<U> converted(
      Class<? super U> other, Function<U, T> toMessage, Function<T, U> fromMessage) {
    MessageCodec<T> message = this;
    return new MessageCodec<>((Class<U>) other, kind, table) {
      @Override
      public void write(U value, MessageWriter out) {
        message.write(toMessage.apply(value), out);
      }

      @Override
      protected U readFields(MessageReader in) throws IOException {
        return fromMessage.apply(message.readFields(in));
      }
    };
  }

  /// @throws IOException like [#read]
  public final T decode(byte[] encoded) throws IOException {
    return read(new MessageReader(encoded));
  }
}
