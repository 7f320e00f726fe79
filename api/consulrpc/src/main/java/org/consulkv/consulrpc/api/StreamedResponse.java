package org.consulkv.consulrpc.api;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;

/// Splits what the API writes for a stream: the length of a head, the head, and the body.
///
/// Threading: confined to one thread.
final class StreamedResponse extends OutputStream {
  interface HeadListener {
    /// Returns the destination of the body.
    OutputStream accept(Bytes head) throws IOException;
  }

  private final HeadListener listener;
  private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
  private @Nullable OutputStream body;

  StreamedResponse(HeadListener listener) {
    this.listener = listener;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (body != null) {
      body.write(bytes, offset, length);
      return;
    }
    pending.write(bytes, offset, length);
    ByteBuffer all = ByteBuffer.wrap(pending.toByteArray());
    if (all.remaining() >= Integer.BYTES && all.getInt(0) <= all.remaining() - Integer.BYTES) {
      byte[] head = new byte[all.getInt()];
      all.get(head);
      body = listener.accept(Bytes.owning(head));
      body.write(pending.toByteArray(), all.position(), all.remaining());
    }
  }
}
