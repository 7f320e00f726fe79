package org.consulkv.base.file;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Reads a file from the disk itself. The kernel's cache would hide damage that occurred after the
/// write.
///
/// Threading: confined to one thread.
public final class DirectInput extends InputStream {
  /// A multiple of the usual block sizes.
  private static final int BUFFER_BYTES = 1 << 18;

  private final FileChannel channel;
  private final Arena arena = Arena.ofConfined();
  private final ByteBuffer buffer =
      arena.allocate(BUFFER_BYTES, BUFFER_BYTES).asByteBuffer().limit(0);
  private boolean ended;

  /// Opens a file for reading.
  public interface Opener {
    InputStream open(Path file) throws IOException;
  }

  private DirectInput(FileChannel channel) {
    this.channel = channel;
  }

  /// Uses the cache if the file system cannot bypass it.
  public static InputStream open(Path file) throws IOException {
    try {
      if (BUFFER_BYTES % Math.max(1, Files.getFileStore(file).getBlockSize()) != 0) {
        return Files.newInputStream(file);
      }
      return new DirectInput(FileChannel.open(file, StandardOpenOption.READ, directOption()));
    } catch (IOException
        | UnsupportedOperationException
        | ReflectiveOperationException unsupported) {
      return Files.newInputStream(file); // reports all other errors
    }
  }

  /// The JDK exports this option, but naming it causes a warning that cannot be suppressed.
  private static OpenOption directOption() throws ReflectiveOperationException {
    return (OpenOption)
        Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
  }

  @Override
  public int read() throws IOException {
    return fill() ? buffer.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length > 0 && !fill()) {
      return -1;
    }
    int count = Math.min(length, buffer.remaining());
    buffer.get(target, offset, count);
    return count;
  }

  /// A [java.util.zip.GZIPInputStream] asks whether anything follows.
  @Override
  public int available() {
    return buffer.remaining();
  }

  /// A short read is the last one, because reads must start at a block.
  private boolean fill() throws IOException {
    if (!buffer.hasRemaining() && !ended) {
      ended = channel.read(buffer.clear()) < BUFFER_BYTES;
      buffer.flip();
    }
    return buffer.hasRemaining();
  }

  @Override
  public void close() throws IOException {
    if (arena.scope().isAlive()) {
      arena.close();
    }
    channel.close();
  }
}
