package org.consulkv.http.listener;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/// Lets other threads proceed after each piece of a long body. Its virtual thread is not preempted,
/// and never blocks if the client reads faster than the body is encoded.
///
/// Threading: confined to the writing thread.
final class YieldingOutput extends FilterOutputStream {
  private long sinceYieldBytes;

  YieldingOutput(OutputStream out) {
    super(out);
  }

  @Override
  public void write(int b) throws IOException {
    out.write(b);
    count(1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    out.write(bytes, offset, length);
    count(length);
  }

  @SuppressWarnings("ThreadPriorityCheck") // a virtual thread gives up its carrier
  private void count(int length) {
    sinceYieldBytes += length;
    if (sinceYieldBytes >= HttpLimits.PIECE_BYTES && Thread.currentThread().isVirtual()) {
      sinceYieldBytes = 0;
      Thread.yield();
    }
  }
}
