package org.consulkv.server.engine.operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.consulkv.ports.AsyncErrors;

/// Refuses a write that would undo a later one of its token (ADR 0900).
///
/// An agent keeps the order of its own clients' writes. But behind a load balancer, a registration
/// can wait in one agent, or in this leader's queue, while its deregistration passes through
/// another. So the leader remembers what each token has given up, and when that request was sent.
/// Requests carry their age instead of a time, so only this server's clock is used.
///
/// Threading: thread-safe.
public final class OvertakenWrites {
  /// No client gives up sooner, so a younger write is concurrent with those that have passed it.
  public static final long MIN_AGE_NANOS = Duration.ofMillis(100).toNanos();

  /// Enough for about 15,000 subjects of usual length.
  private static final long LIMIT_BYTES = 4 << 20;

  private record Open(long sentNanos, CompletableFuture<?> end) {}

  /// The latest write in progress that takes a subject, by accessor and path.
  private final NavigableMap<String, Open> running = new ConcurrentSkipListMap<>();

  /// The latest write that waits to give a subject up, by accessor and path.
  private final NavigableMap<String, Open> waiting = new ConcurrentSkipListMap<>();

  private final GivenUpSubjects givenUp = new GivenUpSubjects(LIMIT_BYTES);

  /// As [GivenUpSubjects#admit].
  public void admit(String accessor, List<WriteSubject> subjects, long sentNanos, long nowNanos) {
    givenUp.admit(accessor, subjects, sentNanos, nowNanos);
  }

  /// Notes a write that has started, until it has ended.
  public void running(
      String accessor, List<WriteSubject> subjects, long sentNanos, CompletableFuture<?> end) {
    note(running, accessor, subjects, false, new Open(sentNanos, end));
  }

  /// Notes a write that waits for [earlier ones][#earlierThan], until it has ended.
  public void waiting(
      String accessor, List<WriteSubject> subjects, long sentNanos, CompletableFuture<?> end) {
    note(waiting, accessor, subjects, true, new Open(sentNanos, end));
  }

  private static void note(
      Map<String, Open> writes,
      String accessor,
      List<WriteSubject> subjects,
      boolean givenUp,
      Open write) {
    for (WriteSubject subject : subjects) {
      if (subject.isGivenUp() == givenUp) {
        String key = accessor + subject.path();
        writes.put(key, write);
        AsyncErrors.whenDone(write.end(), (_, _) -> writes.remove(key, write));
      }
    }
  }

  /// Completes when the writes have ended that this one must follow; never fails.
  ///
  /// One that gives a subject up follows those that are running. It would not find their results in
  /// the state, or pass them in the queue of the log. Any other follows one that waits in this way,
  /// which would otherwise undo it. Each waits only for writes that came before it, so no wait is
  /// endless.
  public CompletableFuture<?> earlierThan(
      String accessor, List<WriteSubject> subjects, long sentNanos, long nowNanos) {
    boolean isLate = nowNanos - sentNanos >= MIN_AGE_NANOS;
    List<CompletableFuture<?>> ends = new ArrayList<>();
    for (WriteSubject subject : subjects) {
      for (Open write : related(subject.isGivenUp() ? running : waiting, accessor, subject)) {
        if (!isLate || write.sentNanos() - sentNanos <= 0) {
          ends.add(write.end().handle((_, _) -> true));
        }
      }
    }
    return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
  }

  /// The writes of a subject, of those that include it, and of those that it includes.
  private static List<Open> related(
      NavigableMap<String, Open> writes, String accessor, WriteSubject subject) {
    String first = writes.ceilingKey(accessor);
    if (first == null || !first.startsWith(accessor)) {
      return List.of(); // the usual case, which allocates nothing
    }
    String key = accessor + subject.path();
    return Stream.concat(
            subject.lineage().stream()
                .flatMap(path -> Stream.ofNullable(writes.get(accessor + path))),
            writes.subMap(key, false, key + Character.MAX_VALUE, false).values().stream())
        .toList();
  }
}
