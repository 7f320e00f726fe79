package org.consulkv.benchmarks.soak;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Starts activities at fixed rates, each on a virtual thread, and counts their failures. Faults
/// make some of them fail, so no failure ends the run.
///
/// Threading: thread-safe.
final class Activities implements AutoCloseable {
  /// Runs are skipped while those of so many seconds are unfinished, so that a slow machine
  /// recovers.
  private static final int MAX_BACKLOG_SECONDS = 5;

  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Tally> tallies = new ConcurrentSkipListMap<>();

  interface Activity {
    /// @param number counts the runs of this activity, from 0
    void run(long number) throws IOException, InterruptedException;
  }

  /// Threading: guarded by its own lock.
  private static final class Tally {
    private long succeeded;
    private long failed;
    private long skipped;
    private String lastError = "";

    synchronized void count(@Nullable Exception failure) {
      if (failure == null) {
        succeeded++;
      } else {
        failed++;
        lastError = failure.toString().lines().findFirst().orElse("");
      }
    }

    synchronized void skip() {
      skipped++;
    }

    synchronized boolean mostlyFailed() {
      return failed + skipped >= succeeded;
    }

    synchronized String row(String name) {
      return String.format(
          Locale.ROOT, "| %s | %d | %d | %d | %s |\n", name, succeeded, failed, skipped, lastError);
    }
  }

  void repeat(String name, int perSecond, Activity activity) {
    AtomicLong runs = new AtomicLong();
    var places = new Semaphore(MAX_BACKLOG_SECONDS * perSecond);
    Runnable start =
        () -> {
          if (!places.tryAcquire()) {
            tally(name).skip();
            return;
          }
          threads.execute(() -> {
            run(name, runs.getAndIncrement(), activity);
            places.release();
          });
        };
    var _ =
        clock.scheduleAtFixedRate(
            start, 0, Duration.ofSeconds(1).toNanos() / perSecond, TimeUnit.NANOSECONDS);
  }

  /// Runs an activity once, on the caller's thread.
  void run(String name, long number, Activity activity) {
    Tally tally = tally(name);
    try {
      activity.run(number);
      tally.count(null);
    } catch (IOException | RuntimeException e) {
      tally.count(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Tally tally(String name) {
    return tallies.computeIfAbsent(name, _ -> new Tally());
  }

  /// The activities that failed so often that the run says nothing about them.
  List<String> mostlyFailed() {
    return tallies.entrySet().stream()
        .filter(entry -> entry.getValue().mostlyFailed())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// The counts as a Markdown table.
  String table() {
    var table =
        new StringBuilder(
            """
            | activity | succeeded | failed | skipped | last error |
            | --- | --- | --- | --- | --- |
            """);
    tallies.forEach((name, tally) -> table.append(tally.row(name)));
    return table.toString();
  }

  @Override
  public void close() {
    clock.shutdownNow();
    threads.shutdownNow();
  }
}
