package org.consulkv.client;

import java.io.ByteArrayOutputStream;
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

/// The lines of an endless response. Unlike the JDK's input stream, it has a timeout and can be
/// interrupted on Java 17. It requests data only when the reader needs it.
///
/// Threading: one reader; the HTTP client's threads pass data through a queue.
@SuppressWarnings("FutureReturnValueIgnored") // the methods of a subscription do not throw
final class ResponseLines implements Flow.Subscriber<List<ByteBuffer>> {
  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

  /// Actions that the reader runs.
  private final BlockingQueue<Runnable> signals = new LinkedBlockingQueue<>();

  private final Queue<ByteBuffer> unread = new ArrayDeque<>();
  private boolean ended;

  /// Returns the next line; if [#hasEnded] is true afterwards, it is the incomplete rest.
  byte[] next(Duration idleTimeout) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (!ended) {
      ByteBuffer buffer = unread.peek();
      if (buffer == null) {
        receive(idleTimeout);
      } else if (!buffer.hasRemaining()) {
        unread.remove();
      } else {
        byte next = buffer.get();
        if (next == '\n') {
          break;
        }
        line.write(next);
      }
    }
    return line.toByteArray();
  }

  boolean hasEnded() {
    return ended;
  }

  void cancel() {
    subscription.thenAccept(Flow.Subscription::cancel);
  }

  /// Cancels the response, and makes the reader fail. Any thread may call it.
  void abort() {
    cancel();
    onError(new CancellationException());
  }

  /// Waits until there is unread data, and returns false if there is none within the time.
  boolean awaitData(Duration timeout) {
    return unread.stream().anyMatch(ByteBuffer::hasRemaining) || tryReceive(timeout);
  }

  private void receive(Duration timeout) {
    if (!tryReceive(timeout)) {
      throw new ConsulException(
          Kind.TIMEOUT, "the stream had no heartbeat for " + Agents.format(timeout), null);
    }
  }

  private boolean tryReceive(Duration timeout) {
    subscription.thenAccept(source -> source.request(1));
    try {
      Runnable signal = signals.poll(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
      if (signal != null) {
        signal.run();
      }
      return signal != null;
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the stream", e);
    }
  }

  @Override
  public void onSubscribe(Flow.Subscription source) {
    subscription.complete(source);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    signals.add(() -> unread.addAll(buffers));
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
