package org.consulkv.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.lock.Contender;
import org.consulkv.protocol.retry.Retries;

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

  /// A lock that is held for less needs no renewal and no watch.
  private static final Duration UNWATCHED = Duration.ofMillis(50);

  private final Contender contender;
  private final ClientClock clock;
  private final long fence;
  private final CompletableFuture<FencedLock> ended = new CompletableFuture<>();
  private final Background.Task monitor;

  FencedLock(LockRelease release, long fence) {
    this.contender = release.contender();
    this.clock = release.agents().clock();
    this.fence = fence;
    Runnable end =
        () -> {
          boolean wasHeld = contender.isHeld();
          ended.complete(this);
          release.run(wasHeld);
        };
    monitor =
        release.background().newTask(Thread.ofPlatform().daemon(), "lock", this::monitor, end);
    monitor.startAfter(contender.limit(UNWATCHED));
  }

  /// The key that is locked. For a permit, it is the holder's own key below the prefix.
  public String key() {
    return contender.key();
  }

  /// The fencing number: every later holder of this lock or semaphore has a greater one.
  public long fence() {
    return fence;
  }

  /// False once the lock was released or is known to be lost, or if it was not renewed within its
  /// TTL. This sends no request.
  public boolean isHeld() {
    return !ended.isDone() && contender.isHeld();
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
    return contender.session().id();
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
      boolean held = true;
      while (held && task.isRunning()) {
        try {
          held = contender.keep();
        } catch (ClientError e) {
          task.failed(ConsulException.of(e));
          task.pause(contender.limit(Retries.pauseAfter(clock, RETRY_DELAY, e)));
        }
      }
    } catch (Throwable e) {
      task.failed(e); // before the task is finished, which would hide it
    } finally {
      task.finish();
      ended.complete(this);
    }
  }
}
