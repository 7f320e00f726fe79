package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.client.KvOperation.checkHeld;
import static org.consulkv.client.KvOperation.put;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.consulkv.client.recipes.Counter;
import org.consulkv.client.recipes.Leader;
import org.consulkv.client.recipes.Shards;
import org.consulkv.client.recipes.WorkQueue;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs the recipes of `docs/guides/coordination.md`. A crash is a link that is cut. The servers'
/// clock then moves by the time to recover that the guide states.
@WithCluster
@Timeout(120)
@ProcessTier
class CoordinationGuideTest {
  private static final int LOCK_RECOVERY_SECONDS = 16;
  private static final int MEMBER_RECOVERY_SECONDS = 20;
  private static final int SHARDS = 24;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<Integer, String> owners = new ConcurrentHashMap<>();
  private final List<String> overlaps = new CopyOnWriteArrayList<>();
  private final TestCluster consul;
  private final FaultyLink link;
  private final Kv kv;

  CoordinationGuideTest(TestCluster consul) throws IOException {
    this.consul = consul;
    link = new FaultyLink(consul.address());
    kv = consul.client().kv();
  }

  @AfterEach
  void stop() {
    link.heal();
    threads.shutdownNow();
    threads.close();
    link.close();
  }

  @Test
  void theGuideShowsTheseRecipes() throws IOException {
    List<String> recipes = new ArrayList<>();
    for (String name : List.of("Leader", "Counter", "Member", "WorkQueue", "Shards")) {
      String source =
          Files.readString(Path.of("src/test/java/org/consulkv/client/recipes", name + ".java"));
      recipes.add(source.substring(source.indexOf("///")));
    }
    String guide = Files.readString(Path.of("../../docs/guides/coordination.md"));
    assertThat(Pattern.compile("(?s)```java\n(.*?)```").matcher(guide).results())
        .map(block -> block.group(1))
        .containsExactlyElementsOf(recipes);
  }

  @Test
  void aLeaderSurvivesAFailedTaskAndHandsOver() {
    var hasFailed = new AtomicBoolean();
    Subscription alice =
        lead(
            consul.client(),
            lock -> {
              if (!hasFailed.getAndSet(true)) {
                throw new IllegalStateException("planned by the test");
              }
              report("alice", lock);
            });
    awaitReport("alice");
    lead(consul.client(), lock -> report("bob", lock));
    alice.close();
    awaitReport("bob");
  }

  @Test
  void aCrashedLeaderHasASuccessorAndIsFenced() {
    var first = new CompletableFuture<FencedLock>();
    lead(link.client(), first::complete);
    FencedLock former = first.join();
    link.cut();

    advance(LOCK_RECOVERY_SECONDS);

    try (FencedLock next = tryLock("leader")) {
      assertThat(next.fence()).isGreaterThan(former.fence());
      assertThat(report("former", former)).isFalse();
    }
    lead(consul.client(), lock -> report("bob", lock));
    awaitReport("bob");
  }

  @Test
  void aCounterHandsOutEachNumberOnce() throws InterruptedException {
    Callable<Long> next = new Counter(kv, "invoices")::next;
    List<Future<Long>> numbers;
    try (ExecutorService callers = Executors.newFixedThreadPool(4)) {
      numbers = callers.invokeAll(IntStream.range(0, 100).mapToObj(_ -> next).toList());
    }
    assertThat(numbers)
        .map(Future::resultNow)
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 100).boxed().toList());
  }

  @Test
  void aJobCostsThreeWritesWithIdleWorkersAndWithABacklog() throws InterruptedException {
    BlockingQueue<String> done = new LinkedBlockingQueue<>();
    Set<Integer> busy = ConcurrentHashMap.newKeySet();
    for (int i = 0; i < 4; i++) {
      int worker = i;
      work(
          link.client(),
          job -> {
            busy.add(worker);
            done.add(job.text());
          });
    }
    var queue = new WorkQueue(link.client().kv(), "q/");
    // Until all workers know each other, two may try to claim the same job.
    for (int i = 0; !busy.containsAll(List.of(0, 1, 2, 3)) || i < 20; i++) {
      queue.submit("first-" + i, "");
      done.take();
    }
    awaitEmptyQueue();
    link.writes().clear();

    for (int i = 0; i < 20; i++) {
      queue.submit("single-" + i, "single-" + i);
      assertThat(done.take()).isEqualTo("single-" + i);
    }
    List<String> backlog = IntStream.range(0, 80).mapToObj(i -> "backlog-" + i).toList();
    backlog.forEach(id -> queue.submit(id, id));
    awaitEmptyQueue();

    assertThat(done).containsExactlyInAnyOrderElementsOf(backlog);
    assertThat(link.writes()).hasSize(3 * 100);
  }

  @Test
  void theJobsOfACrashedWorkerRunOnAnother() throws InterruptedException {
    var queue = new WorkQueue(kv, "q/");
    queue.submit("1", "running");
    queue.submit("2", "waiting");
    BlockingQueue<String> started = new LinkedBlockingQueue<>();
    var hang = new CompletableFuture<Boolean>();
    work(
        link.client(),
        job -> {
          started.add(job.text());
          hang.join();
        });
    try {
      assertThat(started.take()).isEqualTo("running");
      link.cut();
      advance(MEMBER_RECOVERY_SECONDS / 2);
      work(consul.client(), job -> started.add(job.text()));
      Await.until(() -> kv.keys("q/workers/").size() == 2);
      assertThat(started).doesNotContain("running");

      advance(MEMBER_RECOVERY_SECONDS / 2);

      assertThat(kv.keys("q/workers/")).hasSize(1);
      awaitEmptyQueue();
      assertThat(started).containsExactlyInAnyOrder("running", "waiting");
    } finally {
      hang.complete(true);
    }
  }

  @Test
  void aJobThatIsReplacedWhileItRunsRunsAgain() {
    var queue = new WorkQueue(kv, "q/");
    List<String> done = new CopyOnWriteArrayList<>();
    queue.submit("1", "old");
    work(
        consul.client(),
        job -> {
          queue.submit("1", "new");
          done.add(job.text());
        });
    awaitEmptyQueue();
    assertThat(done).containsExactly("old", "new");
  }

  @Test
  void shardsMoveToAWorkerThatJoinsAndBackWhenItLeaves() {
    var _ = serve(consul.client(), "alice");
    awaitOwners("alice");
    Future<?> bob = serve(consul.client(), "bob");
    awaitOwners("alice", "bob");
    bob.cancel(true);
    awaitOwners("alice");
    assertThat(overlaps).isEmpty();
  }

  @Test
  void theShardsOfACrashedWorkerMoveToAnother() {
    var _ = serve(link.client(), "alice");
    awaitOwners("alice");
    link.cut();

    advance(Math.max(MEMBER_RECOVERY_SECONDS, LOCK_RECOVERY_SECONDS));

    assertThat(kv.keys("s/workers/")).isEmpty();
    tryLock("s/locks/0").close();
    var _ = serve(consul.client(), "bob");
    awaitOwners("bob");
  }

  /// In steps, because one deadline can start another.
  private void advance(int seconds) {
    for (int i = 0; i < seconds; i++) {
      consul.servers().advance(Duration.ofSeconds(1));
    }
  }

  /// Fails unless the lock is free now.
  private FencedLock tryLock(String key) {
    try {
      return consul.client().locks().tryAcquire(key, Duration.ZERO).orElseThrow();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static Subscription lead(ConsulClient client, Consumer<FencedLock> task) {
    return client.locks().elect("leader", new Leader(Duration.ofMillis(100), task));
  }

  private boolean report(String name, FencedLock lock) {
    return kv.transaction(checkHeld(lock), put("report", name)).succeeded();
  }

  private void awaitReport(String name) {
    Await.until(() -> kv.getText("report").orElse("").equals(name));
  }

  private void work(ConsulClient client, Consumer<KvEntry> handler) {
    var _ =
        threads.submit(() -> {
          new WorkQueue(client.kv(), "q/").work(handler);
          return true;
        });
  }

  private void awaitEmptyQueue() {
    Await.until(() -> kv.keys("q/").stream().allMatch(key -> key.startsWith("q/workers/")));
  }

  private Future<?> serve(ConsulClient client, String name) {
    return threads.submit(() -> {
      new Shards(client, "s/", SHARDS).work(shard -> ownerOf(shard, name));
      return true;
    });
  }

  private Locks.LeaderListener ownerOf(int shard, String name) {
    return new Locks.LeaderListener() {
      @Override
      public void elected(FencedLock lock) {
        String previous = owners.put(shard, name);
        if (previous != null) {
          overlaps.add(name + " took shard " + shard + " from " + previous);
        }
      }

      @Override
      public void revoked() {
        owners.remove(shard, name);
      }
    };
  }

  private void awaitOwners(String... names) {
    Await.until(
        Duration.ofSeconds(30),
        () -> {
          Map<Integer, String> now = Map.copyOf(owners);
          return now.size() == SHARDS && Set.copyOf(now.values()).equals(Set.of(names));
        },
        () -> "all shards to belong to " + List.of(names) + ": " + owners);
  }
}
