package org.consulkv.limits.memory;

import java.io.IOException;
import java.io.OutputStream;

/// The blocking output of a streamed response. The [OutputBudget] can end the response while it
/// waits for its client, by interrupting the writer.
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
      writePiece(bytes, offset + at, Math.min(PIECE_BYTES, length - at));
    }
  }

  private void writePiece(byte[] bytes, int offset, int length) throws IOException {
    if (!charge.beginWait(interrupt)) {
      throw closed();
    }
    boolean open;
    try {
      out.write(bytes, offset, length);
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
