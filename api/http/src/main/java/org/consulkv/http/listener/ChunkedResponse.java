package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A response that is sent while it is produced: in chunks, in the frames of an HTTP/2 stream or,
/// to an HTTP/1.0 client, until the connection is closed.
///
/// Threading: thread-safe; bytes are sent in the order of the calls.
final class ChunkedResponse implements ResponseStream {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkedResponse.class);
  private static final byte[] CRLF = {'\r', '\n'};
  private static final byte[] LAST = "0\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1);

  /// Buffer size of the compression.
  private static final int GZIP_BYTES = 8192;

  private final Channel channel;
  private final boolean chunks;
  private final Runnable ended;
  private final Duration stalledClient;
  private final Semaphore offerRoom = new Semaphore(HttpLimits.STREAMED_BYTES);
  private final Semaphore pieceRoom = new Semaphore(HttpLimits.AHEAD_BYTES);
  private volatile boolean closed;

  /// @param chunks true for HTTP/1.1
  /// @param ended called on the event loop after the last byte was written
  /// @param stalledClient how long [#write] waits for a client that reads nothing
  ChunkedResponse(Channel channel, boolean chunks, Runnable ended, Duration stalledClient) {
    this.channel = channel;
    this.chunks = chunks;
    this.ended = ended;
    this.stalledClient = stalledClient;
  }

  @Override
  public boolean offer(byte[] bytes) {
    if (closed || bytes.length == 0 || !offerRoom.tryAcquire(permits(bytes.length))) {
      return false;
    }
    transmit(bytes, offerRoom);
    return true;
  }

  @Override
  public void end() {
    if (!closed) {
      channel.eventLoop().execute(this::finish);
    }
  }

  /// Writes the response's body and completes the response. Blocks while the client reads slowly,
  /// and fails if it reads nothing for too long. If the body cannot be completed, the connection is
  /// closed, so that the client notices that it is incomplete.
  void write(Response reply, boolean gzip) {
    try {
      reply.sendBody(output(), gzip ? ChunkedResponse::compress : Response.Framing.NONE);
      end();
    } catch (IOException e) {
      LOG.atDebug()
          .addKeyValue("address", ClientAddress.of(channel))
          .setCause(e)
          .log("HTTP response was not sent completely");
      abort();
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.atError()
          .addKeyValue("address", ClientAddress.of(channel))
          .setCause(e)
          .log("failed to write HTTP response");
      abort();
    }
  }

  /// Returns a buffered stream that blocks while the client reads slowly.
  OutputStream output() {
    return new BufferedOutputStream(new Pieces(), HttpLimits.PIECE_BYTES);
  }

  private static void compress(Response.LongBody body, OutputStream out) throws IOException {
    var gzip = new Compression(out);
    try {
      body.writeTo(gzip);
      gzip.finish();
    } finally {
      gzip.free();
    }
  }

  /// Can free its memory outside the heap without writing, which `close` would do.
  private static final class Compression extends GZIPOutputStream {
    Compression(OutputStream out) throws IOException {
      super(out, GZIP_BYTES);
    }

    void free() {
      def.end();
    }
  }

  private void abort() {
    closed = true;
    ChannelWrites.close(channel);
  }

  /// Sends what is written to it, in pieces. Blocks while too many bytes are not sent yet.
  private final class Pieces extends OutputStream {
    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int at = offset; at < offset + length; at += HttpLimits.PIECE_BYTES) {
        send(Arrays.copyOfRange(bytes, at, Math.min(at + HttpLimits.PIECE_BYTES, offset + length)));
      }
    }

    private void send(byte[] piece) throws IOException {
      try {
        awaitRoom(piece.length);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while sending a response");
      }
      if (closed) {
        throw new IOException("the client closed the connection before the response was complete");
      }
      transmit(piece, pieceRoom);
    }
  }

  /// No other thread acquires permits at this time, so their number only grows while the client
  /// reads.
  private void awaitRoom(int bytes) throws IOException, InterruptedException {
    int before = pieceRoom.availablePermits();
    while (!pieceRoom.tryAcquire(bytes, stalledClient.toNanos(), TimeUnit.NANOSECONDS)) {
      int now = pieceRoom.availablePermits();
      if (now == before) {
        throw new IOException("the client read nothing for " + stalledClient.toSeconds() + " s");
      }
      before = now;
    }
  }

  private static int permits(int length) {
    return Math.min(length, HttpLimits.STREAMED_BYTES);
  }

  private void transmit(byte[] bytes, Semaphore room) {
    channel.eventLoop().execute(() -> writeChunk(bytes, room));
  }

  private void writeChunk(byte[] bytes, Semaphore room) {
    int length = bytes.length;
    if (!channel.isActive()) {
      onDisconnect();
      room.release(permits(length));
      return;
    }
    ByteBuf chunk;
    try {
      chunk = channel.alloc().directBuffer(length + 16);
    } catch (OutOfMemoryError e) {
      LOG.warn("closing HTTP connection: out of memory for a response", e);
      abort();
      room.release(permits(length));
      return;
    }
    if (chunks) {
      chunk.writeCharSequence(Integer.toHexString(length), StandardCharsets.ISO_8859_1);
      chunk.writeBytes(CRLF).writeBytes(bytes, 0, length).writeBytes(CRLF);
    } else {
      chunk.writeBytes(bytes, 0, length);
    }
    channel
        .writeAndFlush(chunk)
        .addListener(done -> {
          room.release(permits(length));
          if (!done.isSuccess()) {
            onDisconnect();
          }
        });
    UnsentOutput.afterWrite(channel);
  }

  private void finish() {
    if (closed) {
      return;
    }
    closed = true;
    if (chunks && channel.isActive()) {
      ChannelWrites.write(channel, channel.alloc().directBuffer(8).writeBytes(LAST));
    }
    ended.run();
  }

  /// The client closed the connection; later writes are ignored.
  void onDisconnect() {
    closed = true;
  }
}
