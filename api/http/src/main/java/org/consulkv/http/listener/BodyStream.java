package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.consulkv.net.BulkInputStream;
import org.jspecify.annotations.Nullable;

/// A request's body as a stream. Reading from the socket pauses while the reader is behind. Reading
/// fails if the client is too slow, because the reader may hold a connection to a server.
///
/// Threading: one reader, on a thread that may block; filled by the connection's event loop.
/// Guarded by its own monitor.
final class BodyStream extends BulkInputStream {
  /// The client must send this much within each timeout, so that single bytes do not extend it.
  private static final int PROGRESS_BYTES = 64 << 10;

  private final Channel channel;
  private final Duration timeout;
  private final Runnable onRoom;
  private final ArrayDeque<byte[]> chunks = new ArrayDeque<>();
  private int position;
  private long buffered;
  private long recentBytes;
  private long waitedNanos; // for the recent bytes
  private boolean ended;
  private boolean incomplete;
  private boolean discarding;

  /// @param onRoom called on the channel's event loop when the buffer has room again
  /// @param timeout how long the reader waits for [#PROGRESS_BYTES]
  BodyStream(Channel channel, Runnable onRoom, Duration timeout) {
    this.timeout = timeout;
    this.channel = channel;
    this.onRoom = onRoom;
  }

  /// Adds bytes that arrived. Returns false if reading from the socket should pause.
  synchronized boolean offer(ByteBuf content) {
    if (discarding || !content.isReadable()) {
      return true;
    }
    byte[] chunk = new byte[content.readableBytes()];
    content.readBytes(chunk);
    chunks.add(chunk);
    buffered += chunk.length;
    recentBytes += chunk.length;
    notifyAll();
    return hasRoom();
  }

  synchronized void end() {
    ended = true;
    notifyAll();
  }

  synchronized void markIncomplete() {
    incomplete = true;
    notifyAll();
  }

  synchronized boolean hasRoom() {
    return buffered < HttpLimits.STREAMED_BYTES;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    if (length == 0) {
      return 0;
    }
    boolean resume;
    int n;
    synchronized (this) {
      byte[] chunk = awaitChunk();
      if (chunk == null) {
        return -1;
      }
      n = Math.min(length, chunk.length - position);
      System.arraycopy(chunk, position, target, offset, n);
      position += n;
      if (position == chunk.length) {
        chunks.remove();
        position = 0;
      }
      boolean wasFull = !hasRoom();
      buffered -= n;
      resume = wasFull && hasRoom();
    }
    if (resume) {
      channel.eventLoop().execute(onRoom);
    }
    return n;
  }

  private byte @Nullable [] awaitChunk() throws IOException {
    if (recentBytes >= PROGRESS_BYTES) {
      recentBytes = 0;
      waitedNanos = 0;
    }
    while (chunks.isEmpty() && !ended && !incomplete) {
      if (waitedNanos >= timeout.toNanos()) {
        throw new IOException(
            "the client sent less than "
                + (PROGRESS_BYTES >> 10)
                + " KiB in "
                + timeout.toSeconds()
                + " s");
      }
      long startNanos = System.nanoTime();
      try {
        TimeUnit.NANOSECONDS.timedWait(this, timeout.toNanos() - waitedNanos);
        waitedNanos += System.nanoTime() - startNanos;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while reading a request body", e);
      }
    }
    if (chunks.isEmpty() && !ended) {
      throw new IOException(
          "the client closed the connection before the request body was complete");
    }
    return chunks.peek();
  }

  /// Stops reading; the rest of the body is discarded.
  @Override
  public void close() {
    synchronized (this) {
      discarding = true;
      chunks.clear();
      buffered = 0;
    }
    channel.eventLoop().execute(onRoom);
  }
}
