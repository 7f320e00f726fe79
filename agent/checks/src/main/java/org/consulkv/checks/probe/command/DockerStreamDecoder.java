package org.consulkv.checks.probe.command;

import io.netty.buffer.ByteBuf;
import org.consulkv.checks.result.OutputBuffer;

/// Decodes the frames with the two outputs of a Docker exec instance: a byte for the stream, three
/// zero bytes, a length of four bytes, and the data.
///
/// Threading: confined to the event loop.
final class DockerStreamDecoder {
  private static final int HEADER_BYTES = 8;
  private static final int LENGTH_AT = 4;

  private final OutputBuffer output;
  private int headerRead;
  private long left;

  DockerStreamDecoder(OutputBuffer output) {
    this.output = output;
  }

  OutputBuffer output() {
    return output;
  }

  void write(ByteBuf part) {
    byte[] bytes = new byte[part.readableBytes()];
    part.getBytes(part.readerIndex(), bytes);
    int at = 0;
    while (at < bytes.length) {
      if (headerRead < HEADER_BYTES) {
        left = headerRead < LENGTH_AT ? 0 : left << 8 | (bytes[at] & 0xff);
        headerRead++;
        at++;
      } else {
        int taken = (int) Math.min(left, bytes.length - at);
        output.write(bytes, at, taken);
        at += taken;
        left -= taken;
      }
      if (headerRead == HEADER_BYTES && left == 0) {
        headerRead = 0;
      }
    }
  }
}
