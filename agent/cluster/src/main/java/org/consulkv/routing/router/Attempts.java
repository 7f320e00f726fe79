package org.consulkv.routing.router;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// Numbers the attempts of this agent's retryable writes, and keeps the position that those of a
/// client agent name (ADR 0860).
///
/// **Age of a position.** Servers remember only their latest outcomes, so a position with too many
/// writes after it cannot prove that an attempt is lost. How soon that happens depends on the rate
/// of writes, which the last two positions show. If a burst surprises the estimate, the worst case
/// is a lost write whose outcome stays unknown.
///
/// When the agent learns of a later term, it stops waiting for attempts of earlier ones. Their
/// server may be frozen or gone, and any other one can now say what became of them.
///
/// Threading: thread-safe. Of two concurrent positions either may be kept.
public final class Attempts {
  /// About a seventh of the outcomes that a server keeps with its default heap.
  private static final long SAFE_WRITES = 10_000;

  private static final long MIN_AGE_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long MAX_AGE_NANOS = Duration.ofMinutes(1).toNanos();

  /// A cluster may soon support attempts, or a server that could not be asked may return.
  private static final long AGE_OF_NONE_NANOS = Duration.ofSeconds(1).toNanos();

  /// Positions that are closer together say little about the rate.
  private static final long MIN_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

  private final Clock clock;
  private final long agent;
  private final AtomicLong numbers = new AtomicLong();

  /// The positions of the attempts that other agents have not answered yet.
  private final OpenCalls<TermPosition> open = new OpenCalls<>();

  private volatile @Nullable Known known;

  private record Known(TermPosition position, long sinceNanos, long maxAgeNanos) {}

  Attempts(Clock clock, RandomSource randomSource) {
    this.clock = clock;
    agent = randomSource.uuid().getLeastSignificantBits();
  }

  /// Returns a new attempt; null if the write must be sent without one.
  public @Nullable WriteAttempt after(TermPosition position) {
    return position.permitsAttempts()
        ? new WriteAttempt(agent, numbers.incrementAndGet(), position, false)
        : null;
  }

  /// Returns the attempt that follows a refused one, as [#after(TermPosition)].
  public @Nullable WriteAttempt after(AttemptRefusedException refusal) {
    if (refusal.next().permitsAttempts()) {
      set(refusal.next());
    }
    return after(refusal.next());
  }

  /// The last position that a server has named; null if it is too old.
  public @Nullable TermPosition recent() {
    Known last = known;
    return last != null && clock.nanos() - last.sinceNanos() < last.maxAgeNanos()
        ? last.position()
        : null;
  }

  /// Takes the position from the header of any reply, unless its server may be behind.
  void learn(ReplyHeader header) {
    if (header.term() == 0 || header.isLeaderless()) {
      return;
    }
    Known last = known;
    boolean isNews =
        last == null
            || header.cluster() != last.position().cluster()
            || header.term() > last.position().term()
            || (header.term() == last.position().term()
                && header.index() >= last.position().index()
                && clock.nanos() - last.sinceNanos() >= MIN_INTERVAL_NANOS);
    if (isNews) {
      set(header.position());
    }
  }

  /// Records a position that a server has named for attempts.
  public void set(TermPosition position) {
    Known before = known;
    long now = clock.nanos();
    known = new Known(position, now, maxAgeNanos(before, position, now));
    if (before == null || before.position().term() != position.term()) {
      endBefore(position);
    }
  }

  private static long maxAgeNanos(@Nullable Known before, TermPosition position, long now) {
    if (!position.permitsAttempts()) {
      return AGE_OF_NONE_NANOS;
    }
    if (before == null || before.position().cluster() != position.cluster()) {
      return MIN_AGE_NANOS;
    }
    long writes = Math.max(1, position.index() - before.position().index());
    double nanos = (double) (now - before.sinceNanos()) / writes * SAFE_WRITES;
    return Math.clamp((long) nanos, MIN_AGE_NANOS, MAX_AGE_NANOS);
  }

  public void forget() {
    known = null;
  }

  public boolean hasOpen() {
    return open.hasAny();
  }

  /// Fails the answer to an attempt with an unknown outcome when its term has ended.
  public void endWithTerm(WriteAttempt attempt, CompletableFuture<?> answer) {
    open.add(answer, attempt.after());
  }

  public void endBefore(TermPosition now) {
    open.forEach((answer, after) -> {
      if (after.cluster() == now.cluster() && after.term() < now.term()) {
        answer.completeExceptionally(OutageException.lost("the leader has changed", null));
      }
    });
  }
}
