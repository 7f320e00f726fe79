package org.consulkv.client;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// An acquired lock or permit of a semaphore, which is renewed until you close it. A process can
/// lose a lock before it notices, so protect writes with [#fence] or [KvOperation#checkHeld].
///
/// It survives an outage that is shorter than the rest of its TTL. Only [#close] blocks, and no
/// method throws.
///
/// ```java
/// try (FencedLock lock = consul.locks().acquire("report/lock")) {
///   TxnResult result =
///       consul.kv().transaction(KvOperation.checkHeld(lock), KvOperation.put("report/sum", "42"));
///   System.out.println(result.succeeded() ? "written" : "the lock was lost");
/// }
/// ```
///
/// Threading: thread-safe.
public final class FencedLock implements AutoCloseable {
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private final LockSession session;

  private final long fence;
  private final CompletableFuture<FencedLock> ended = new CompletableFuture<>();
  private final Background.Task monitor;
  private volatile boolean lost;

  FencedLock(Background background, LockSession session, long fence) {
    this.session = session;

    this.fence = fence;
    monitor =
        background.repeat(
            "lock",
            this::monitor,
            () -> {
              boolean wasHeld = !lost && !session.remaining().isNegative();
              ended.complete(this);
              session.end(background, wasHeld);
            });
  }

  /// The key that is locked. For a permit, it is the holder's own key below the prefix.
  public String key() {
    return session.key();
  }

  /// The fencing number: every later holder of this lock or semaphore has a greater one.
  public long fence() {
    return fence;
  }

  /// False once the lock was released or is known to be lost, or if it was not renewed within its
  /// TTL. This sends no request.
  public boolean isHeld() {
    return !ended.isDone() && !session.remaining().isNegative();
  }

  /// Returns a future that completes when the lock is lost, or just before it is released. In an
  /// outage, that is one TTL after the last renewal. Its dependent actions delay the release, so
  /// they should not block.
  public CompletableFuture<FencedLock> ended() {
    return ended.copy();
  }

  /// Releases the lock; also call it after a loss. You may call it repeatedly.
  ///
  /// Blocks for up to the client's timeout. In an outage it notifies the error handler and keeps
  /// trying, after that time in the background. If the client is closed before an agent is back,
  /// the lock expires.
  @Override
  public void close() {
    monitor.close();
  }

  /// Closing the client then stops the renewal, but does not release the lock.
  void leaveToOwner() {
    monitor.leaveToOwner();
  }

  String session() {
    return session.id();
  }

  void awaitEnd() throws InterruptedException {
    try {
      ended.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the monitor of a lock failed", e);
    }
  }

  private void monitor(Background.Task task) {
    try {
      OptionalLong index = OptionalLong.of(fence);
      while (index.isPresent() && task.isRunning()) {
        try {
          index = session.monitor(index.getAsLong());
        } catch (ConsulException e) {
          task.failed(e);
          task.pause(session.limit(Backoff.jittered(RETRY_DELAY, e)));
        }
      }
      lost = index.isEmpty();
    } catch (Throwable e) {
      task.failed(e); // before the task is finished, which would hide it
    } finally {
      task.finish();
      ended.complete(this);
    }
  }
}
