package org.consulkv.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.http.Response;

/// The body of an endless response. Unlike the JDK's input stream, it has a timeout. It requests
/// data only when the reader needs it. Its errors have a [ConsulException] as their cause.
///
/// Threading: one reader; any thread may close it. The HTTP client's threads pass data through a
/// queue.
@SuppressWarnings("FutureReturnValueIgnored") // the methods of a subscription do not throw
final class ResponseBody extends InputStream
    implements Flow.Subscriber<List<ByteBuffer>>, Response.Source {
  private final Connections.Lease lease;
  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

  /// Actions that the reader runs.
  private final BlockingQueue<Runnable> signals = new LinkedBlockingQueue<>();

  private final Queue<ByteBuffer> unread = new ArrayDeque<>();
  private Duration timeout = Duration.ofNanos(Long.MAX_VALUE);
  private boolean ended;
  private volatile boolean closed;

  /// @param lease closed with this body
  ResponseBody(Connections.Lease lease) {
    this.lease = lease;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    try {
      while (unread.isEmpty() && !ended) {
        if (!awaitData(timeout)) {
          throw new ConsulException(
              Kind.TIMEOUT, "the stream had no heartbeat for " + Agents.format(timeout), null);
        }
      }
    } catch (ConsulException e) {
      if (!closed) {
        lease.failed(e);
      }
      throw new IOException(e.getMessage(), e);
    }
    ByteBuffer buffer = unread.peek();
    if (buffer == null) {
      return -1;
    }
    int count = Math.min(length, buffer.remaining());
    buffer.get(into, offset, count);
    if (!buffer.hasRemaining()) {
      unread.remove();
    }
    return count;
  }

  /// Waits for data or the end, and returns false if the time ends first.
  boolean awaitData(Duration limit) {
    if (!unread.isEmpty()) {
      return true;
    }
    subscription.thenAccept(source -> source.request(1));
    try {
      Runnable signal = signals.poll(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
      if (signal != null) {
        signal.run();
      }
      return signal != null;
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the stream", e);
    }
  }

  @Override
  public void setReadTimeout(Duration limit) {
    timeout = limit;
  }

  @Override
  public void close() {
    closed = true;
    subscription.thenAccept(Flow.Subscription::cancel);
    onError(new CancellationException());
    lease.close();
  }

  @Override
  public void onSubscribe(Flow.Subscription source) {
    subscription.complete(source);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    signals.add(() -> buffers.stream().filter(ByteBuffer::hasRemaining).forEach(unread::add));
  }

  @Override
  public void onError(Throwable error) {
    signals.add(() -> {
      throw new ConsulException(Kind.CONNECTION_LOST, "the stream failed: " + error, error);
    });
  }

  @Override
  public void onComplete() {
    signals.add(() -> ended = true);
  }
}
