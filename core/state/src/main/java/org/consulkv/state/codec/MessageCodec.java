package org.consulkv.state.codec;

import java.io.IOException;

/// Writes and reads one kind of command, or the rows of one table. The build generates the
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

  /// The number of the command in the log; 0 for a row.
  public final int kind() {
    return kind;
  }

  /// The name of the row's table in snapshots; empty for a command.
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

  /// @throws IOException like [#read]
  public final T decode(byte[] encoded) throws IOException {
    return read(new MessageReader(encoded));
  }
}
