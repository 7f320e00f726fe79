package org.consulkv.server.engine.operation;

import java.util.List;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.OverloadException;

/// Remembers what each writer has given up, and when that request was sent, in order to refuse an
/// earlier write that would undo it. The leader has one for [OvertakenWrites], and each agent one
/// for its own services and checks.
///
/// Threading: thread-safe. Its monitor makes each update of the cache atomic.
public final class GivenUpSubjects {
  private static final int ENTRY_BYTES = 160;

  /// By accessor and path.
  private final BoundedCache<String, Long> givenUpNanos;

  public GivenUpSubjects(long limitBytes) {
    givenUpNanos = new BoundedCache<>(() -> limitBytes);
  }

  /// Records a write that is about to run.
  ///
  /// @param sentNanos when it has arrived at its first agent
  /// @throws OverloadException if a later write has given up one of its other subjects
  public void admit(String accessor, List<WriteSubject> subjects, long sentNanos, long nowNanos) {
    if (nowNanos - sentNanos >= OvertakenWrites.MIN_AGE_NANOS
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
