package org.consulkv.faults.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.consulkv.faults.kv.Entry;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.kv.Sessions;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// Clients that never retry: every response except the expected one is a failure.
///
/// Most of them use one agent all the time. Some read through a server that [#readFrom] selects.
///
/// Threading: one virtual thread per client; the methods are called by the thread that started
/// them.
public final class StrictClients implements AutoCloseable {
  private static final int WRITERS = 3;
  private static final int WATCHERS = 3;
  private static final int SERVER_READERS = 2;
  private static final Duration WAIT = Duration.ofSeconds(3);
  private static final Duration SESSION_TTL = Duration.ofSeconds(10);

  /// Its own, because earlier clients leave their keys and their lock behind.
  private final String folder = "strict/" + UUID.randomUUID() + "/";

  private final Client agent;
  private final ReentrantReadWriteLock serverLock = new ReentrantReadWriteLock();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private final long startNanos = System.nanoTime();

  /// Guarded by `serverLock`.
  private Client server;

  private interface Step {
    void run();
  }

  private StrictClients(Client agent, Client server) {
    this.agent = agent;
    this.server = server;
  }

  /// @param agent used by writers, readers, watchers and the holder of a lock
  /// @param server used by further readers until [#readFrom] selects another one
  public static StrictClients start(Client agent, Client server) {
    StrictClients clients = new StrictClients(agent, server);
    boolean _ = new Kv(agent).put(clients.folder + "first", "").get();
    for (int i = 0; i < WRITERS; i++) {
      clients.loop("writer" + i, clients.new Writer(clients.folder + i));
    }
    for (int i = 0; i < WATCHERS; i++) {
      clients.loop("watcher" + i, clients.new Watcher(clients.folder + i));
    }
    clients.loop("lock holder", clients.new LockHolder());
    clients.loop(
        "stale reader", () -> clients.expectOk("GET /v1/kv/" + clients.folder + "first?stale"));
    clients.loop("catalog reader", () -> clients.expectOk("GET /v1/catalog/nodes"));
    for (int i = 0; i < SERVER_READERS; i++) {
      clients.loop("server reader" + i, clients::readFromServer);
    }
    return clients;
  }

  private void loop(String name, Step step) {
    Runnable all =
        () -> {
          while (!stopped.get()) {
            long begunNanos = System.nanoTime();
            try {
              step.run();
            } catch (RuntimeException | AssertionError e) {
              failed(name, begunNanos, e);
            }
            done.incrementAndGet();
            ThinkTime.pause();
          }
        };
    threads.add(Thread.ofVirtual().name(name).start(all));
  }

  private void failed(String name, long begunNanos, Throwable failure) {
    if (!stopped.get()) {
      failures.add(
          String.format(
              Locale.ROOT,
              "%s, from %d to %d ms: %s",
              name,
              millis(begunNanos - startNanos),
              millis(System.nanoTime() - startNanos),
              failure.getMessage()));
    }
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }

  /// Selects the server for further readers. When this returns, no request to the previous one is
  /// in progress.
  public void readFrom(Client other) {
    serverLock.writeLock().lock();
    try {
      server = other;
    } finally {
      serverLock.writeLock().unlock();
    }
  }

  private void readFromServer() {
    serverLock.readLock().lock();
    try {
      new Kv(server).list(folder, ReadConsistency.DEFAULT).get();
    } finally {
      serverLock.readLock().unlock();
    }
  }

  private void expectOk(String request) {
    Answer answer = agent.get(request.substring("GET ".length()));
    if (!(answer instanceof Answer.Reply reply) || reply.status() != 200) {
      throw new AssertionError(request + ": " + answer);
    }
  }

  /// Changes a key that no other client writes. A write that was executed twice is detected,
  /// because the index differs from the expected one.
  private final class Writer implements Step {
    private final Kv kv = new Kv(agent);
    private final String key;
    private long index;
    private int number;
    private boolean knowsIndex = true;

    Writer(String key) {
      this.key = key;
    }

    @Override
    public void run() {
      if (!knowsIndex) {
        index = read().modifyIndex();
      }
      knowsIndex = false;
      String value = Integer.toString(++number);
      long begunNanos = System.nanoTime();
      Outcome<Boolean> changed = kv.cas(key, value, index);
      longestNanos.accumulateAndGet(System.nanoTime() - begunNanos, Math::max);
      Entry now = read();
      index = now.modifyIndex();
      knowsIndex = true;
      if (!changed.get() || !now.value().equals(value)) {
        throw new AssertionError(
            "%s: writing %s gave %s, then it was %s".formatted(key, value, changed, now));
      }
    }

    private Entry read() {
      return kv.get(key, ReadConsistency.DEFAULT).get().entries().getFirst();
    }
  }

  /// Runs blocking queries on a key.
  private final class Watcher implements Step {
    private final Kv kv = new Kv(agent);
    private final String key;
    private long index;

    Watcher(String key) {
      this.key = key;
    }

    @Override
    public void run() {
      long next = kv.await(key, index, WAIT).get().index();
      if (next < index) {
        throw new AssertionError("the index of %s went from %d to %d".formatted(key, index, next));
      }
      index = next;
    }
  }

  /// Holds a lock with a session that it renews.
  private final class LockHolder implements Step {
    private String session = "";

    @Override
    public void run() {
      if (session.isEmpty()) {
        session = new Sessions(agent).create(SESSION_TTL).get();
      }
      Answer renewed = agent.put("/v1/session/renew/" + session, "");
      if (!(renewed instanceof Answer.Reply reply) || reply.status() != 200) {
        throw new AssertionError("renewing a session: " + renewed);
      }
      if (!new Kv(agent).acquire(folder + "lock", session, "").get()) {
        throw new AssertionError("the lock was lost");
      }
    }
  }

  /// Waits for this many further responses.
  public void awaitProgress(int requests) {
    long before = done.get();
    Await.until(
        TimeLimits.HANG, () -> done.get() > before + requests, () -> requests + " more answers");
  }

  /// Descriptions of all failures.
  public List<String> failures() {
    return List.copyOf(failures);
  }

  /// Number of completed requests.
  public long done() {
    return done.get();
  }

  /// The longest time of a write.
  public Duration longestWrite() {
    return Duration.ofNanos(longestNanos.get());
  }

  @Override
  public void close() {
    stopped.set(true);
    threads.forEach(Thread::interrupt);
  }
}
