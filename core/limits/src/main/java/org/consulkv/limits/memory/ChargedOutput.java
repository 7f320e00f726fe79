package org.consulkv.limits.memory;

import java.io.IOException;
import java.io.OutputStream;

/// The blocking output of a streamed response. The [OutputBudget] can end the response while it
/// waits for its client, by interrupting the writer. So all bytes of the response must pass through
/// it, and so must the last flush: a writer that waits elsewhere keeps its memory uncounted.
///
/// Threading: confined to the thread that creates it.
public final class ChargedOutput extends OutputStream {
  /// A client that takes this much counts as having made progress.
  private static final int PIECE_BYTES = 64 << 10;

  private final OutputStream out;
  private final OutputBudget.Charge charge;
  private final Runnable interrupt = Thread.currentThread()::interrupt;

  /// @param charge the caller ends it
  public ChargedOutput(OutputStream out, OutputBudget.Charge charge) {
    this.out = out;
    this.charge = charge;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int at = 0; at < length; at += PIECE_BYTES) {
      int from = offset + at;
      int count = Math.min(PIECE_BYTES, length - at);
      await(() -> out.write(bytes, from, count));
    }
  }

  @Override
  public void flush() throws IOException {
    await(out::flush);
  }

  private interface Step {
    void run() throws IOException;
  }

  private void await(Step step) throws IOException {
    if (!charge.beginWait(interrupt)) {
      throw closed();
    }
    boolean open;
    try {
      step.run();
    } finally {
      open = charge.endWait();
    }
    if (!open) {
      throw closed();
    }
  }

  private static IOException closed() {
    return new IOException("responses use too much memory, and this client is too slow");
  }
}
