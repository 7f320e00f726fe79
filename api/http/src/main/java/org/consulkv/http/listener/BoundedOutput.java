package org.consulkv.http.listener;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// Passes on a limited number of bytes, for bodies that are built in memory.
///
/// Threading: confined to one thread.
public final class BoundedOutput extends OutputStream {
  private final OutputStream out;
  private long room;

  /// Stops the writer of a body that is too long.
  private static final class Exceeded extends IOException {}

  private BoundedOutput(OutputStream out, long limitBytes) {
    this.out = out;
    room = limitBytes;
  }

  /// Writes a body to memory.
  ///
  /// @return false if it exceeds the limit; a part of it was written then
  public static boolean write(Response.LongBody body, OutputStream memory, long limitBytes) {
    try {
      body.writeTo(new BoundedOutput(memory, limitBytes));
      return true;
    } catch (Exceeded e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write a response to memory", e);
    }
  }

  @Override
  public void write(int b) throws IOException {
    take(1);
    out.write(b);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    take(length);
    out.write(bytes, offset, length);
  }

  private void take(int bytes) throws Exceeded {
    room -= bytes;
    if (room < 0) {
      throw new Exceeded();
    }
  }
}
