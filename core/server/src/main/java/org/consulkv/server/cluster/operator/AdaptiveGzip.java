package org.consulkv.server.cluster.operator;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// Writes gzip at the fastest level, and stores data that does not shrink, such as encrypted or
/// compressed values. Deflate is slowest on those.
///
/// After a sample that did not shrink, the next bytes are stored. Their number doubles with each
/// such sample in a row, so a short run of these values costs little compression.
///
/// Threading: confined to one thread.
final class AdaptiveGzip extends GZIPOutputStream {
  private static final int SAMPLE_BYTES = 128 << 10;
  private static final int MAX_STORED_BYTES = 8 << 20;

  /// A sample must shrink to at most this length.
  private static final int SHRUNK_BYTES = SAMPLE_BYTES / 10 * 9;

  private boolean storing;

  /// The input until the end of the current sample, or of the stored bytes.
  private int leftBytes = SAMPLE_BYTES;

  private int nextStoredBytes = SAMPLE_BYTES;
  private long writtenBefore;

  AdaptiveGzip(OutputStream out) throws IOException {
    super(out, 1 << 16, true);
    def.setLevel(Deflater.BEST_SPEED);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int count = Math.min(length - done, leftBytes);
      super.write(bytes, offset + done, count);
      done += count;
      leftBytes -= count;
      if (leftBytes == 0) {
        chooseLevel();
      }
    }
  }

  private void chooseLevel() throws IOException {
    flush(); // the deflater counts only the output that it has released
    if (storing) {
      setStoring(false);
      nextStoredBytes = Math.min(2 * nextStoredBytes, MAX_STORED_BYTES);
    } else if (def.getBytesWritten() - writtenBefore > SHRUNK_BYTES) {
      setStoring(true);
    } else {
      nextStoredBytes = SAMPLE_BYTES;
    }
    leftBytes = storing ? nextStoredBytes : SAMPLE_BYTES;
    writtenBefore = def.getBytesWritten();
  }

  private void setStoring(boolean stores) throws IOException {
    storing = stores;
    def.setLevel(stores ? Deflater.NO_COMPRESSION : Deflater.BEST_SPEED);
    deflate(); // otherwise the next write would still get the old level
  }
}
