package org.consulkv.base.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.net.BulkInputStream;

/// Reads an open file from its start. It neither moves the position of the file nor closes it.
///
/// Threading: confined to one thread.
public final class FileInput extends BulkInputStream {
  private static final int PART_BYTES = 64 << 10;

  private final FileChannel file;
  private long position;

  public FileInput(FileChannel file) {
    this.file = file;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    // The JDK copies through a direct buffer of this size, and keeps it.
    ByteBuffer into = ByteBuffer.wrap(bytes, offset, Math.min(length, PART_BYTES));
    var count = new AtomicInteger();
    FileThreads.run(() -> count.set(file.read(into, position)));
    position += Math.max(0, count.get());
    return count.get();
  }
}
