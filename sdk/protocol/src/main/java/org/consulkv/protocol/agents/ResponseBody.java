package org.consulkv.protocol.agents;

import java.io.IOException;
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
import org.consulkv.net.BulkInputStream;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.TimedOut;

/// The body of an endless response of `java.net.http`. Unlike the JDK's input stream, it has a
/// timeout. It requests data only when the reader needs it.
///
/// Threading: one reader; any thread may close it. The HTTP client's threads pass data through a
/// queue.
@SuppressWarnings("FutureReturnValueIgnored") // the methods of a subscription do not throw
final class ResponseBody extends BulkInputStream
    implements Flow.Subscriber<List<ByteBuffer>>, Response.Source {
  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

  /// Actions that the reader runs.
  private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();

  private final Queue<ByteBuffer> unread = new ArrayDeque<>();
  private Duration timeout = Duration.ofNanos(Long.MAX_VALUE);
  private boolean ended;

  private interface Signal {
    void run() throws IOException;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    while (unread.isEmpty() && !ended) {
      awaitSignal(timeout).run();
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

  private Signal awaitSignal(Duration limit) throws IOException {
    subscription.thenAccept(source -> source.request(1));
    try {
      Signal signal = signals.poll(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
      if (signal == null) {
        throw new TimedOut(limit, null);
      }
      return signal;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  @Override
  public void setReadTimeout(Duration limit) {
    timeout = limit;
  }

  @Override
  public void close() {
    subscription.thenAccept(Flow.Subscription::cancel);
    onError(new CancellationException());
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
      throw new IOException(error);
    });
  }

  @Override
  public void onComplete() {
    signals.add(() -> ended = true);
  }
}
