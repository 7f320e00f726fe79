package org.consulkv.server.cluster.activity;

import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.capacity.MemoryGuard;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Records on the leader when the store becomes full, and when it has room again. The last such row
/// says whether an episode is open, so a new leader does not report it a second time.
///
/// Threading: thread-safe; one round runs at a time, on any thread.
public final class StorageMonitor {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /// An episode ends after so long with room, so a store at its limit causes one alert.
  private static final Duration CALM = Duration.ofMinutes(5);

  /// A full disk takes no row, so it is reported while so much is left.
  private static final long LOW_DISK_BYTES = 100L << 20;

  private final MemoryGuard memory;
  private final LogHealth health;
  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final PeriodicTask task;

  /// Null if it has to be read from the log.
  private volatile @Nullable Boolean isRecordedAsFull;

  private volatile long lastShortageNanos;

  public StorageMonitor(
      MemoryGuard memory,
      LogHealth health,
      CommandProposer writes,
      Supplier<Snapshot> state,
      Clock clock,
      Timers timers) {
    this.memory = memory;
    this.health = health;
    this.writes = writes;
    this.state = state;
    this.clock = clock;
    task = new PeriodicTask("storage_monitor", timers, Backoff.EVERY_SECOND, _ -> round());
  }

  /// Starts when this server becomes the leader.
  public void start() {
    isRecordedAsFull = null;
    lastShortageNanos = clock.nanos();
    var _ = memory.takeRefusal(); // of an earlier term
    task.start();
  }

  public void stop() {
    task.stop();
  }

  private CompletableFuture<Duration> round() {
    Snapshot snapshot = state.get();
    if (snapshot.awaitsVersion()
        || snapshot.reservation() != null
        || !ActivityStatus.of(snapshot, WatchSet.NONE).retention().isEnabled()) {
      return CompletableFuture.completedFuture(INTERVAL);
    }
    Optional<String> shortage = memory.takeRefusal().or(this::diskShortage);
    if (shortage.isPresent() || !memory.hasRoom()) {
      lastShortageNanos = clock.nanos();
    }
    boolean changes =
        shortage.isPresent()
            ? !isRecordedAsFull(snapshot)
            : clock.nanos() - lastShortageNanos >= CALM.toNanos() && isRecordedAsFull(snapshot);
    if (!changes) {
      return CompletableFuture.completedFuture(INTERVAL);
    }
    isRecordedAsFull = null;
    return writes
        .proposeAsLeader(
            new ActivityCommand.RecordStorage(shortage.isPresent(), shortage.orElse("")))
        .thenApply(_ -> INTERVAL);
  }

  private Optional<String> diskShortage() {
    long free = health.freeDiskBytes();
    String next = "; free some space, and run \"consul doctor\"";
    if (free < LOW_DISK_BYTES) {
      return Optional.of("the disk of the leader has only " + (free >> 20) + " MB left" + next);
    }
    return health.peers().values().stream()
            .anyMatch(it -> it.cause() == ServerCondition.Cause.FULL_DISK)
        ? Optional.of("the disk of a server has no space left" + next)
        : Optional.empty();
  }

  private boolean isRecordedAsFull(Snapshot snapshot) {
    Boolean known = isRecordedAsFull;
    if (known != null) {
      return known;
    }
    boolean isFull = false;
    for (Iterator<Activity> rows = Activity.after(snapshot, 0, WatchSet.NONE); rows.hasNext(); ) {
      var change = rows.next().transition();
      if (change.subject().kind() == Subject.Kind.STORAGE) {
        isFull = change.isFailure();
      }
    }
    isRecordedAsFull = isFull;
    return isFull;
  }
}
