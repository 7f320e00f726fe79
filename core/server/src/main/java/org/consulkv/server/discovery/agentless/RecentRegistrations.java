package org.consulkv.server.discovery.agentless;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.FoldedName;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Outcome;
import org.consulkv.state.agentless.AgentlessOutcome;

/// Remembers when the registrations that this server has proposed were sent, so that a
/// deregistration that has waited in a frozen agent does not undo a later one.
///
/// The state cannot show that: it has no times, and a restarted program usually registers what is
/// stored already. Requests carry their age instead of a time, so only this server's clock is used.
///
/// A registration that another leader has proposed, or that was evicted, is unknown, and the
/// deregistration takes effect. That is the better error: a living instance gets status 404 for its
/// next heartbeat and registers again, but a dead one cannot deregister again.
///
/// Threading: thread-safe. Its monitor makes each update of the cache atomic.
public final class RecentRegistrations {
  /// Enough for about 4,000 IDs of usual length.
  private static final long LIMIT_BYTES = 1 << 20;

  private static final int ENTRY_BYTES = 220;
  private static final long NEVER = Long.MIN_VALUE;

  /// An instance or a check.
  record Subject(boolean isCheck, String foldedId) implements Comparable<Subject> {
    static Subject instance(String id) {
      return new Subject(false, FoldedName.fold(id));
    }

    static Subject check(String id) {
      return new Subject(true, FoldedName.fold(id));
    }

    /// Keeps lookups fast if a caller chooses IDs with equal hash codes.
    @Override
    public int compareTo(Subject other) {
      return isCheck == other.isCheck
          ? foldedId.compareTo(other.foldedId)
          : Boolean.compare(isCheck, other.isCheck);
    }
  }

  private final Clock clock;
  private final long startNanos;

  /// When the newest successful registration was sent, counted from `startNanos`. It completes when
  /// all proposed ones have an outcome, and never fails.
  private final BoundedCache<Subject, CompletableFuture<Long>> sentNanos =
      new BoundedCache<>(() -> LIMIT_BYTES);

  public RecentRegistrations(Clock clock) {
    this.clock = clock;
    startNanos = clock.nanos();
  }

  /// @throws ApiException if a request cannot have this age
  static void validate(Duration age) {
    if (age.isNegative()) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Invalid age of a request: it is negative");
    }
  }

  /// Records a registration as soon as it is proposed, because a deregistration that arrives now
  /// would follow it in the log. It counts only if it succeeds.
  synchronized void add(Subject subject, Duration age, CompletableFuture<Outcome> proposal) {
    long nanos = nanosAt(age);
    CompletableFuture<Long> sent =
        proposal.handle((outcome, _) -> AgentlessOutcome.DONE.equals(outcome) ? nanos : NEVER);
    sentNanos.put(
        subject,
        newest(subject).thenCombine(sent, Math::max),
        ENTRY_BYTES + 2L * subject.foldedId().length());
  }

  /// Returns whether a registration was sent after a request of this age. Zero stands for a request
  /// that has not waited, and so is the newest.
  CompletableFuture<Boolean> hasNewer(Subject subject, Duration age) {
    if (age.isZero()) {
      return CompletableFuture.completedFuture(false);
    }
    long nanos = nanosAt(age);
    return newest(subject).thenApply(registered -> registered > nanos);
  }

  private CompletableFuture<Long> newest(Subject subject) {
    CompletableFuture<Long> known = sentNanos.peek(subject);
    return known == null ? CompletableFuture.completedFuture(NEVER) : known;
  }

  private long nanosAt(Duration age) {
    return clock.nanos() - startNanos - age.toNanos();
  }
}
