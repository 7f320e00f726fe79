package org.consulkv.faults.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Endpoint;
import org.consulkv.testkit.machine.Await;

/// Concurrent clients that read and write, and record every response.
///
/// Threading: one virtual thread per client; the methods are called by the thread that started the
/// load.
public final class Load implements AutoCloseable {
  private static final int COUNTERS = 3;
  private static final int REGISTERS = 5;
  private static final int LOCKS = 3;
  private static final long RETRY_DELAY_NANOS = 20_000_000;

  private final List<? extends Endpoint> targets;
  private final Observations observations = new Observations();
  private final AtomicLong done = new AtomicLong();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final List<Workload> tasks = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  private Load(List<? extends Endpoint> targets) {
    this.targets = List.copyOf(targets);
  }

  /// Starts clients that use the keys of one node.
  ///
  /// @param seed determines the operations of each client, not their timing
  public static Load start(Endpoint target, int clients, long seed) {
    Load load = new Load(List.of(target));
    load.start(
        clients,
        seed,
        List.of(new Counters(COUNTERS), new Registers(REGISTERS)),
        name -> List.of(new AppendedKeys(name), new TransactionPairs(name), new Deletions(name)));
    return load;
  }

  /// Starts clients that use keys, locks and the catalog of a cluster; each client uses one of the
  /// nodes.
  public static Load startOn(List<? extends Endpoint> nodes, int clients, long seed) {
    return startOn(nodes, clients, seed, List.of(), _ -> List.of());
  }

  private static Load startOn(
      List<? extends Endpoint> nodes,
      int clients,
      long seed,
      List<Workload> moreShared,
      Function<String, List<Workload>> moreOwn) {
    Load load = new Load(nodes);
    load.start(
        clients,
        seed,
        concat(moreShared, new Counters(COUNTERS), new Registers(REGISTERS), new Locks(LOCKS)),
        name ->
            concat(
                moreOwn.apply(name),
                new AppendedKeys(name),
                new TransactionPairs(name),
                new Deletions(name),
                new Registrations(name)));
    return load;
  }

  /// Like [#startOn], and also with expiring keys, atomic syncs and reads of the history, which
  /// must be configured.
  public static Load startWithHistoryOn(List<? extends Endpoint> nodes, int clients, long seed) {
    Await.until(
        Duration.ofSeconds(60),
        () ->
            nodes.getFirst().client().get("/v1/kv-history/none") instanceof Answer.Reply reply
                && reply.status() == 404,
        () -> "the history is enabled");
    return startOn(
        nodes,
        clients,
        seed,
        List.of(new KeyVersions(), new PurgedKeys(), new SyncedTree()),
        name -> List.of(new ExpiringKeys(name)));
  }

  private static List<Workload> concat(List<Workload> some, Workload... others) {
    return Stream.concat(some.stream(), Stream.of(others)).toList();
  }

  private void start(
      int clients, long seed, List<Workload> shared, Function<String, List<Workload>> ownOf) {
    tasks.addAll(shared);
    Random seeds = new Random(seed);
    for (int i = 0; i < clients; i++) {
      String name = "c" + i;
      List<Workload> own = ownOf.apply(name);
      tasks.addAll(own);
      Endpoint target = targets.get(i % targets.size());
      Random random = new Random(seeds.nextLong());
      WorkloadClient caller = new WorkloadClient(name, target.client(), observations, random, done);
      List<Workload> all = Stream.concat(shared.stream(), own.stream()).toList();
      threads.add(Thread.ofVirtual().name(name).unstarted(() -> run(caller, target, all)));
    }
    threads.forEach(Thread::start);
  }

  /// Number of completed operations.
  public long done() {
    return done.get();
  }

  public Observations observations() {
    return observations;
  }

  /// Stops all clients after their current operation; the nodes must be running.
  public void stop() {
    stopped.set(true);
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted", e);
      }
    }
  }

  /// Compares the state of the nodes with the acknowledged operations, after [#stop].
  ///
  /// @throws AssertionError if a response or the state violates a guarantee
  public void check() {
    checkOn(targets);
  }

  /// The same through other nodes of the cluster.
  public void checkOn(List<? extends Endpoint> nodes) {
    for (int i = 0; i < tasks.size(); i++) {
      tasks.get(i).check(nodes.get(i % nodes.size()).client(), observations);
    }
    assertThat(observations.violations()).as("of %d operations", done.get()).isEmpty();
  }

  @Override
  public void close() {
    stopped.set(true);
    threads.forEach(Thread::interrupt);
  }

  private void run(WorkloadClient caller, Endpoint target, List<Workload> all) {
    try {
      while (!stopped.get()) {
        all.get(caller.random().nextInt(all.size())).step(caller);
        if (targets.size() > 1) {
          ThinkTime.pause();
        }
        if (caller.takeFailed()) {
          if (!target.awaitUp()) {
            return;
          }
          LockSupport.parkNanos(RETRY_DELAY_NANOS);
        }
      }
    } catch (RuntimeException | AssertionError e) {
      observations.violation("%s ended: %s", caller.name(), e);
    }
  }
}
