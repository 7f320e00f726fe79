package org.consulkv.faults.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.node.Endpoint;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// Keys under several prefixes that some clients write and many watch, through all nodes.
///
/// Threading: uses its own virtual threads; the methods are called by the thread that started it.
public final class WatchedKeys implements AutoCloseable {
  private static final int FOLDERS = 10;
  private static final int KEYS_PER_FOLDER = 5;
  private static final int WRITERS = 4;
  private static final List<String> STREAMED =
      List.of("watched/", "watched/", "watched/0/", "watched/1/");
  private static final long RETRY_DELAY_NANOS = 20_000_000;

  private final List<? extends Endpoint> targets;
  private final Observations observations = new Observations();
  private final AtomicBoolean writing = new AtomicBoolean(true);
  private final AtomicBoolean watching = new AtomicBoolean(true);
  private final AtomicLong writes = new AtomicLong();
  private final List<Watcher> watchers = new ArrayList<>();
  private final List<StreamWatcher> streams = new ArrayList<>();
  private final List<Thread> writerThreads = new ArrayList<>();
  private final List<Thread> watcherThreads = new ArrayList<>();

  private WatchedKeys(List<? extends Endpoint> targets) {
    this.targets = List.copyOf(targets);
  }

  /// Starts the writers and the watchers.
  public static WatchedKeys start(List<? extends Endpoint> targets, int watchers, long seed) {
    WatchedKeys watched = new WatchedKeys(targets);
    Random random = new Random(seed);
    for (int i = 0; i < watchers; i++) {
      String what = "watched/" + random.nextInt(FOLDERS) + "/";
      what += i % 3 == 0 ? "" : Integer.toString(random.nextInt(KEYS_PER_FOLDER));
      Endpoint target = targets.get(i % targets.size());
      Watcher watcher = new Watcher(target, what, watched.observations, watched.watching);
      watched.watchers.add(watcher);
      watched.watcherThreads.add(watcher.start());
    }
    for (String prefix : STREAMED) {
      var stream =
          new StreamWatcher(
              targets.stream().filter(Endpoint::hasAdditions).toList(),
              prefix,
              "",
              watched.observations,
              watched.watching,
              random.nextLong());
      watched.streams.add(stream);
      watched.watcherThreads.add(Thread.ofVirtual().name("stream " + prefix).start(stream));
    }
    for (int i = 0; i < WRITERS; i++) {
      String name = "w" + i;
      Random own = new Random(seed + i);
      Endpoint target = targets.get(i % targets.size());
      watched.writerThreads.add(
          Thread.ofVirtual().name(name).start(() -> watched.write(target, name, own)));
    }
    return watched;
  }

  /// Waits for this many further writes.
  public void awaitWrites(int count) {
    long before = writes.get();
    Await.until(TimeLimits.HANG, () -> writes.get() > before + count, () -> "writes");
  }

  /// Stops the writers and waits until every watcher has seen the last values.
  ///
  /// @throws AssertionError if a watcher does not see them in time
  public void assertAllSeeTheLast() {
    writing.set(false);
    join(writerThreads);
    Kv kv = new Kv(targets.getFirst().client());
    watchers.forEach(watcher -> awaitLast(kv, "watcher", watcher.what(), watcher::seen));
    streams.forEach(stream -> awaitLast(kv, "stream", stream.prefix(), stream::seen));
  }

  private static void awaitLast(
      Kv kv, String kind, String what, Supplier<Map<String, String>> seen) {
    Await.until(
        TimeLimits.HANG,
        () -> seen.get().equals(held(kv, what)),
        () -> "the %s of %s sees %s, not %s".formatted(kind, what, seen.get(), held(kv, what)));
  }

  // Read repeatedly, because a write of unknown outcome may take effect late.
  private static Map<String, String> held(Kv kv, String what) {
    return Watcher.values(
        what.endsWith("/")
            ? kv.list(what, ReadConsistency.DEFAULT).get()
            : kv.get(what, ReadConsistency.DEFAULT).get());
  }

  /// Contradictions that the watchers detected.
  public List<String> violations() {
    return observations.violations();
  }

  /// Stops all clients.
  @Override
  public void close() {
    writing.set(false);
    watching.set(false);
    writerThreads.forEach(Thread::interrupt);
    watcherThreads.forEach(Thread::interrupt);
    join(writerThreads);
    join(watcherThreads);
  }

  private void write(Endpoint target, String name, Random random) {
    Kv kv = new Kv(target.client());
    for (int number = 0; writing.get(); number++) {
      String in = "watched/" + random.nextInt(FOLDERS) + "/";
      String key = in + random.nextInt(KEYS_PER_FOLDER);
      String value = name + ":" + number;
      Outcome<?> outcome =
          switch (random.nextInt(10)) {
            case 0 -> kv.delete(key);
            case 1 -> kv.setAll(Map.of(key, value, in + "both", value));
            default -> kv.put(key, value);
          };
      writes.incrementAndGet();
      if (!(outcome instanceof Outcome.Done)) {
        if (!target.awaitUp()) {
          return;
        }
        LockSupport.parkNanos(RETRY_DELAY_NANOS);
      }
    }
  }

  static void join(List<Thread> threads) {
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted", e);
      }
    }
  }
}
