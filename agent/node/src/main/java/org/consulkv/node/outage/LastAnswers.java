package org.consulkv.node.outage;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.node.outage.LastKnownCodec.SavedAnswer;
import org.consulkv.node.outage.StaleRead.Verdict;
import org.consulkv.node.outage.StaleRead.Verdict.Keep;
import org.consulkv.node.outage.StaleRead.Verdict.Other;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.node.view.Views;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Keeps the last answer to each [StaleRead], and returns it if no server answers (RFC 8767).
///
/// Servers that refuse a call cost no time. If they hang, a read waits for its timeout. Further
/// reads of that destination then get their last answer at once, while one call in a second finds
/// out whether the servers are back.
///
/// Threading: thread-safe. Futures complete on threads of the network and of timers.
public final class LastAnswers {
  /// Longer than the interval of probes and their timeout together.
  private static final Duration HANGS_FOR = Duration.ofSeconds(4);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_DESTINATIONS = 256;

  /// Servers that have lost the same leader report ages that differ by less than this.
  private static final Duration AGE_TOLERANCE = Duration.ofSeconds(5);

  /// The memory of an entry without its answer.
  private static final int ENTRY_BYTES = 384;

  /// One answer may not displace more than this part of the others.
  private static final int LARGEST_DIVISOR = 4;

  private final Duration maxAge;
  private final TokenLifetimes tokens;
  private final LongSupplier timeline;
  private final Clock clock;
  private final Timers timers;
  private final Runnable served;
  private final BoundedCache<Id, Entry> entries;
  private final BoundedCache<String, Destination> destinations =
      new BoundedCache<>(() -> Long.MAX_VALUE, MAX_DESTINATIONS);
  private final AtomicBoolean changed = new AtomicBoolean();

  /// An answer for a caller.
  ///
  /// @param age empty if a server has just given it
  public record Result(Bytes answer, Optional<Duration> age) {}

  private record Id(Bytes tokenHash, Bytes questionHash) {}

  private record Entry(
      Id id, Bytes answer, long confirmedNanos, Optional<Bytes> keyPrefix, long timeline) {}

  /// @param timeline as [Views#timeline]
  /// @param served runs for each last answer that a caller gets
  LastAnswers(
      Duration maxAge,
      TokenLifetimes tokens,
      LongSupplier timeline,
      LongSupplier limitBytes,
      Clock clock,
      Timers timers,
      Runnable served) {
    this.maxAge = maxAge;
    this.tokens = tokens;
    this.timeline = timeline;
    this.clock = clock;
    this.timers = timers;
    this.served = served;
    entries = new BoundedCache<>(limitBytes);
  }

  /// Returns the answer of a server, or else the last one. Without either, it fails as the call
  /// does.
  public CompletableFuture<Result> read(StaleRead read) {
    var id = new Id(TokenLifetimes.hash(read.token()), Bytes.owning(Sha256.of(read.question())));
    var result = new CompletableFuture<Result>();
    if (last(id, read).isEmpty()) {
      CompletableFuture<Bytes> call = send(id, read, true, result);
      AsyncErrors.whenDone(result, (_, _) -> call.cancel(false));
      return result;
    }
    Destination destination =
        destinations.computeIfAbsent(read.destination(), 0, _ -> new Destination());
    long nowNanos = clock.nanos();
    if (destination.hangs(nowNanos)
        && answerWithLast(id, read, result)
        && !destination.takeProbe(nowNanos)) {
      return result;
    }
    long answers = destination.answers();
    Timers.Scheduled overdue =
        timers.after(
            read.timeout(),
            () -> {
              destination.timedOut(answers, clock.nanos());
              answerWithLast(id, read, result);
            });
    // The call outlives the result: its answer is kept, and its failure selects another server.
    AsyncErrors.whenDone(send(id, read, false, result), (_, _) -> overdue.cancel());
    return result;
  }

  private CompletableFuture<Bytes> send(
      Id id, StaleRead read, boolean waits, CompletableFuture<Result> result) {
    CompletableFuture<Bytes> call = AsyncErrors.attempt(() -> read.send(waits));
    AsyncErrors.whenDone(
        call.thenAccept(answer -> {
          if (!(received(id, read, answer) == Other.UNAVAILABLE
              && answerWithLast(id, read, result))) {
            result.complete(new Result(answer, Optional.empty()));
          }
        }),
        (_, failure) -> {
          if (failure != null) {
            failed(id, read, AsyncErrors.cause(failure), result);
          }
        });
    return call;
  }

  private Verdict received(Id id, StaleRead read, Bytes answer) {
    Verdict judged = read.judge(answer);
    Verdict verdict = isBehindLastAnswer(id, judged) ? Other.UNAVAILABLE : judged;
    Destination destination = destinations.get(read.destination());
    if (destination != null && verdict != Other.UNAVAILABLE) {
      destination.answered();
    }
    switch (verdict) {
      case Keep(Duration age) -> {
        tokens.accepted(read.token(), id.tokenHash());
        keep(
            new Entry(
                id, answer, clock.nanos() - age.toNanos(), read.keyPrefix(), timeline.getAsLong()));
      }
      case Other.DENIED -> denied(id, read);
      case Other.OUTDATED -> forget(id);
      case Other.UNAVAILABLE, Other.UNRELATED -> {}
    }
    return verdict;
  }

  /// A server that was started during an outage has no leader, and may have old data.
  private boolean isBehindLastAnswer(Id id, Verdict verdict) {
    if (!(verdict instanceof Keep(Duration serverAge)) || serverAge.compareTo(AGE_TOLERANCE) <= 0) {
      return false;
    }
    Entry last = entries.peek(id);
    return last != null && isUsable(last) && serverAge.compareTo(age(last).plus(AGE_TOLERANCE)) > 0;
  }

  private void failed(Id id, StaleRead read, Throwable cause, CompletableFuture<Result> result) {
    if (RpcErrors.isUnknownToken(cause)) {
      denied(id, read);
    }
    boolean limited =
        cause instanceof ApiException refusal && refusal.kind() == ErrorKind.TOO_MANY_REQUESTS;
    if (limited || !answerWithLast(id, read, result)) {
      result.completeExceptionally(cause);
    }
  }

  private void denied(Id id, StaleRead read) {
    forget(id);
    tokens.denied(read.token(), id.tokenHash());
  }

  /// @return false if there is no last answer that the caller may get
  private boolean answerWithLast(Id id, StaleRead read, CompletableFuture<Result> result) {
    Optional<Result> last = last(id, read);
    if (last.isPresent() && result.complete(last.get())) {
      served.run();
    }
    return last.isPresent();
  }

  private Optional<Result> last(Id id, StaleRead read) {
    Entry entry = entries.get(id);
    if (entry == null) {
      return Optional.empty();
    }
    Duration age = age(entry);
    return isUsable(entry) && read.accepts(entry.answer(), age)
        ? Optional.of(new Result(entry.answer(), Optional.of(age)))
        : Optional.empty();
  }

  private boolean isUsable(Entry entry) {
    long current = timeline.getAsLong();
    return age(entry).compareTo(maxAge) <= 0
        && tokens.isValid(entry.id().tokenHash())
        && (entry.timeline() == current || entry.timeline() == 0 || current == 0);
  }

  private Duration age(Entry entry) {
    return Duration.ofNanos(clock.nanos() - entry.confirmedNanos());
  }

  private void keep(Entry entry) {
    long bytes =
        (long) ENTRY_BYTES
            + entry.answer().length()
            + entry.keyPrefix().map(Bytes::length).orElse(0);
    if (entries.fits(bytes * LARGEST_DIVISOR)) {
      entries.put(entry.id(), entry, bytes);
      changed.set(true);
    } else {
      forget(entry.id());
    }
  }

  private void forget(Id id) {
    if (entries.peek(id) != null) {
      entries.remove(id);
      changed.set(true);
    }
  }

  int size() {
    return entries.size();
  }

  /// Whether an answer was kept or forgotten since the last call.
  boolean takeChanged() {
    return changed.getAndSet(false);
  }

  /// The answers that may still be given, the next to be evicted first.
  List<SavedAnswer> save() {
    return entries.values().stream()
        .filter(this::isUsable)
        .map(entry ->
            new SavedAnswer(
                entry.id().tokenHash(),
                entry.id().questionHash(),
                entry.answer(),
                age(entry),
                entry.keyPrefix().isPresent(),
                entry.keyPrefix().orElse(Bytes.EMPTY),
                entry.timeline()))
        .toList();
  }

  /// @param elapsed since the answer was saved
  void restore(SavedAnswer saved, Duration elapsed) {
    keep(
        new Entry(
            new Id(saved.tokenHash(), saved.questionHash()),
            saved.answer(),
            clock.nanos() - saved.age().plus(elapsed).toNanos(),
            saved.aboutKeys() ? Optional.of(saved.keyPrefix()) : Optional.empty(),
            saved.timeline()));
  }

  /// Tracks whether the servers of a destination hang.
  ///
  /// Threading: guarded by its own lock.
  private static final class Destination {
    private long answers;
    private boolean timedOut;
    private long timedOutNanos;
    private long probeNanos;

    synchronized long answers() {
      return answers;
    }

    synchronized void answered() {
      answers++;
      timedOut = false;
    }

    /// @param answersBefore when the call was sent; a slow call among fast ones is no sign of an
    ///   outage
    synchronized void timedOut(long answersBefore, long nowNanos) {
      if (answers == answersBefore) {
        probeNanos = timedOut ? probeNanos : nowNanos;
        timedOut = true;
        timedOutNanos = nowNanos;
      }
    }

    synchronized boolean hangs(long nowNanos) {
      return timedOut && nowNanos - timedOutNanos < HANGS_FOR.toNanos();
    }

    synchronized boolean takeProbe(long nowNanos) {
      if (nowNanos - probeNanos < 0) {
        return false;
      }
      probeNanos = nowNanos + PROBE_INTERVAL.toNanos();
      return true;
    }
  }
}
