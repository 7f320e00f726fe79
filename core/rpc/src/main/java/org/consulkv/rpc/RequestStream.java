package org.consulkv.rpc;

import io.netty.channel.Channel;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.consulkv.net.BulkInputStream;

/// A request that is received in frames. The channel is read only when the reader has consumed
/// everything, so that only a few frames are buffered.
///
/// Threading: the event loop adds frames and one thread reads; `lock` guards the fields.
final class RequestStream extends BulkInputStream {
  /// The request fails if nothing is received for this long.
  static final int STALL_TIMEOUT_SECONDS = 60;

  private final Channel channel;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ArrayDeque<byte[]> chunks = new ArrayDeque<>();
  private int position;
  private boolean ended;
  private boolean connectionLost;
  private boolean discarding;

  RequestStream(Channel channel) {
    this.channel = channel;
  }

  void add(byte[] chunk) {
    lock.lock();
    try {
      if (!discarding && chunk.length > 0) {
        chunks.add(chunk);
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  void end() {
    lock.lock();
    try {
      ended = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void connectionLost() {
    lock.lock();
    try {
      connectionLost = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Discards the rest of the request, so that the caller can finish sending and read the response.
  void discard() {
    lock.lock();
    try {
      discarding = true;
      chunks.clear();
    } finally {
      lock.unlock();
    }
    channel.config().setAutoRead(true);
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    lock.lock();
    try {
      while (chunks.isEmpty()) {
        if (ended) {
          return -1;
        }
        if (connectionLost) {
          throw new EOFException("the connection was closed before the end of the stream");
        }
        var _ = channel.read();
        if (!changed.await(STALL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw new IOException("timed out waiting for data");
        }
      }
      byte[] head = chunks.element();
      int count = Math.min(length, head.length - position);
      System.arraycopy(head, position, target, offset, count);
      position += count;
      if (position == head.length) {
        chunks.remove();
        position = 0;
      }
      return count;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException().initCause(e);
    } finally {
      lock.unlock();
    }
  }
}
