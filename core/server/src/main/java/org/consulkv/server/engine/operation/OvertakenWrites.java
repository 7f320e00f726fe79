package org.consulkv.server.engine.operation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.OverloadException;

/// Refuses a write that would undo a later one of its token (ADR 0900).
///
/// An agent keeps the order of its own clients' writes. But behind a load balancer, a registration
/// can wait in one agent, or in this leader's queue, while its deregistration passes through
/// another. So the leader remembers what each token has given up, and when that request was sent.
/// Requests carry their age instead of a time, so only this server's clock is used.
///
/// Threading: thread-safe. Its monitor makes each update of the cache atomic.
public final class OvertakenWrites {
  /// No client gives up sooner, so a younger write is concurrent with those that have passed it.
  private static final long MIN_AGE_NANOS = Duration.ofMillis(100).toNanos();

  /// Enough for about 15,000 subjects of usual length.
  private static final long LIMIT_BYTES = 4 << 20;

  private static final int ENTRY_BYTES = 160;

  private static final CompletableFuture<?> NONE = CompletableFuture.completedFuture(true);

  /// The latest write in progress, by accessor and path.
  private final Map<String, CompletableFuture<?>> running = new ConcurrentHashMap<>();

  /// By accessor and path.
  private final BoundedCache<String, Long> givenUpNanos = new BoundedCache<>(() -> LIMIT_BYTES);

  /// Records a write that is about to run.
  ///
  /// @param sentNanos when it has arrived at its first agent
  /// @throws OverloadException if a later write has given up one of its other subjects
  public void admit(String accessor, List<WriteSubject> subjects, long sentNanos, long nowNanos) {
    if (nowNanos - sentNanos >= MIN_AGE_NANOS
        && subjects.stream()
            .anyMatch(it -> !it.isGivenUp() && isOvertaken(accessor, it, sentNanos))) {
      throw new OverloadException(
          ErrorKind.OVERLOADED,
          "while this request waited, a later one has released, failed or deregistered the same"
              + " object; nothing was changed; send it again if you still need it");
    }
    for (WriteSubject subject : subjects) {
      if (subject.isGivenUp()) {
        remember(accessor + subject.path(), sentNanos);
      }
    }
  }

  /// Notes a write until it has ended. Plain keys are left out, because most writes are those.
  public void running(String accessor, List<WriteSubject> subjects, CompletableFuture<?> write) {
    for (WriteSubject subject : subjects) {
      if (!subject.isGivenUp() && !subject.isKey()) {
        String key = accessor + subject.path();
        running.put(key, write);
        AsyncErrors.whenDone(write, (_, _) -> running.remove(key, write));
      }
    }
  }

  /// Completes when the running writes have ended whose subjects this one gives up; never fails. It
  /// would not find their results in the state, or pass them in the queue of the log.
  public CompletableFuture<?> earlierThan(String accessor, List<WriteSubject> subjects) {
    CompletableFuture<?> all = NONE;
    for (WriteSubject subject : subjects) {
      for (String path : subject.isGivenUp() ? subject.lineage() : List.<String>of()) {
        CompletableFuture<?> write = running.get(accessor + path);
        if (write != null) {
          all = CompletableFuture.allOf(all, write.handle((_, _) -> true));
        }
      }
    }
    return all;
  }

  private boolean isOvertaken(String accessor, WriteSubject subject, long sentNanos) {
    return subject.lineage().stream().anyMatch(path -> hasLater(accessor + path, sentNanos));
  }

  private boolean hasLater(String key, long sentNanos) {
    Long known = givenUpNanos.peek(key);
    return known != null && known - sentNanos > 0;
  }

  private synchronized void remember(String key, long sentNanos) {
    if (!hasLater(key, sentNanos)) {
      givenUpNanos.put(key, sentNanos, ENTRY_BYTES + 2L * key.length());
    }
  }
}
