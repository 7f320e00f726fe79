package org.consulkv.faults.workload;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Endpoint;
import org.consulkv.faults.node.TimeLimits;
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
  private static final int STEPS_PER_WORKLOAD = 10;

  private final List<? extends Endpoint> targets;
  private final Observations observations = new Observations();
  private final AtomicLong done = new AtomicLong();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final List<Workload> tasks = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  /// For each target and the name of each of its workloads: the steps without a failure.
  private final Map<Endpoint, Map<String, AtomicLong>> steps = new HashMap<>();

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
        List.of(new Counters(COUNTERS), new Registers(REGISTERS), transactions()),
        name -> List.of(new AppendedKeys(name), new TransactionPairs(name), new Deletions(name)));
    return load;
  }

  /// Starts clients that use keys, locks and the catalog of a cluster; each client uses one of the
  /// nodes.
  public static Load startOn(List<? extends Endpoint> nodes, int clients, long seed) {
    return startOn(nodes, clients, seed, List.of(transactions()), _ -> List.of());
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
  /// must be configured. Only the nodes with these additions are asked for them.
  ///
  /// @param clockPercent the rate of the fastest clock, which shortens the TTLs of keys
  public static Load startWithHistoryOn(
      List<? extends Endpoint> nodes, int clients, long seed, int clockPercent) {
    Await.until(
        TimeLimits.HANG,
        () ->
            nodes.getFirst().client().get("/v1/kv-history/none") instanceof Answer.Reply reply
                && reply.status() == 404,
        () -> "the history is enabled");
    return startOn(
        nodes,
        clients,
        seed,
        List.of(new KeyVersions(), new PurgedKeys(), new SyncedTree(), transactions()),
        name -> List.of(new ExpiringKeys(name, clockPercent), new AgentServices(name)));
  }

  /// Like [#startOn], and also with stale reads, which must return a state that once existed.
  public static Load startWithStaleReadsOn(List<? extends Endpoint> nodes, int clients, long seed) {
    return startOn(
        nodes,
        clients,
        seed,
        List.of(new ConditionalTransactions(ReadConsistency.values())),
        _ -> List.of());
  }

  private static Workload transactions() {
    return new ConditionalTransactions(ReadConsistency.DEFAULT, ReadConsistency.CONSISTENT);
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
      Endpoint target = targets.get(i % targets.size());
      List<Workload> own = offered(target, ownOf.apply(name));
      tasks.addAll(own);
      Random random = new Random(seeds.nextLong());
      WorkloadClient caller = new WorkloadClient(name, target.client(), observations, random, done);
      List<Workload> all = Stream.concat(offered(target, shared).stream(), own.stream()).toList();
      Map<String, AtomicLong> counts = steps.computeIfAbsent(target, _ -> new TreeMap<>());
      all.forEach(workload -> counts.put(name(workload), new AtomicLong()));
      threads.add(Thread.ofVirtual().name(name).unstarted(() -> run(caller, target, all)));
    }
    threads.forEach(Thread::start);
  }

  private static List<Workload> offered(Endpoint target, List<Workload> workloads) {
    return workloads.stream().filter(workload -> offers(target, workload)).toList();
  }

  private static boolean offers(Endpoint target, Workload workload) {
    return target.hasAdditions() || !(workload instanceof AdditionWorkload);
  }

  private static String name(Workload workload) {
    return workload.getClass().getSimpleName();
  }

  /// Waits until each workload that this target offers has succeeded through it several times.
  public void awaitEveryWorkloadThrough(Endpoint target) {
    Map<String, AtomicLong> counts = stepsThrough(target);
    // Each step has the whole limit, so a slow machine passes and a workload that is stuck fails.
    for (int step = 1; step <= STEPS_PER_WORKLOAD; step++) {
      int required = step;
      Await.until(
          TimeLimits.HANG,
          () -> counts.values().stream().allMatch(count -> count.get() >= required),
          () -> "every workload succeeds %d times: %s".formatted(required, counts));
    }
    System.out.println("successful steps through a client agent: " + counts);
  }

  private Map<String, AtomicLong> stepsThrough(Endpoint target) {
    return requireNonNull(steps.get(target), "no client uses this target");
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
      Workload task = tasks.get(i);
      List<? extends Endpoint> able = nodes.stream().filter(node -> offers(node, task)).toList();
      task.check(able.get(i % able.size()).client(), observations);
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
        Workload workload = all.get(caller.random().nextInt(all.size()));
        workload.step(caller);
        if (targets.size() > 1) {
          ThinkTime.pause();
        }
        if (caller.takeFailed()) {
          if (!target.awaitUp()) {
            return;
          }
          LockSupport.parkNanos(RETRY_DELAY_NANOS);
        } else {
          requireNonNull(stepsThrough(target).get(name(workload))).incrementAndGet();
        }
      }
    } catch (RuntimeException | AssertionError e) {
      observations.violation("%s ended: %s", caller.name(), e);
    }
  }
}
