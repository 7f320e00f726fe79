package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@ProcessTier
class OrderlyStopTest {
  private static final int WRITERS = 3;

  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private TestAgent client;

  private final AtomicBoolean working = new AtomicBoolean(true);
  private final AtomicInteger answered = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(folder);
    client = cluster.start("c1", TestCluster.CLIENT);
    for (String name : List.of("s1", "s2", "s3")) {
      cluster.start(name, TestCluster.SERVER);
    }
    Await.until(cluster::allRead);
  }

  @AfterEach
  void close() throws IOException {
    working.set(false);
    cluster.close();
  }

  @Test
  void failsNoRequestOfAClientAgent() throws Exception {
    for (int i = 0; i < WRITERS; i++) {
      String key = "/v1/kv/key" + i;
      assertThat(client.put(key, "value")).isEqualTo("200 true");
      repeat(() -> expect("200 true", client.put(key, "value")));
    }
    repeat(() -> expect("200 value", client.get("/v1/kv/key0?raw")));
    repeat(() -> expect("200 value", client.get("/v1/kv/key1?raw&stale")));
    repeat(() -> expect("200 value", client.get("/v1/kv/key2?raw&index=1000000&wait=2s")));
    awaitAnswers();
    for (int stopped = 0; stopped < 3; stopped++) {
      TestAgent server = stopped == 1 ? cluster.follower() : leader();
      String name = server.agent.config().node().name();
      cluster.terminate(server);
      awaitAnswers();
      cluster.start(name, TestCluster.SERVER);
      Await.until(cluster::allRead);
      awaitAnswers();
    }
    working.set(false);
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(failures).isEmpty();
  }

  private TestAgent leader() {
    List<TestAgent> found = new ArrayList<>();
    Await.until(
        () -> found.addAll(cluster.agents().stream().filter(OrderlyStopTest::leads).toList()));
    return found.getFirst();
  }

  private static boolean leads(TestAgent agent) {
    return agent.agent.server().filter(server -> server.leads()).isPresent();
  }

  private void awaitAnswers() {
    int before = answered.get();
    Await.until(() -> answered.get() > before + 100);
  }

  private void repeat(Runnable request) {
    Runnable all =
        () -> {
          while (working.get()) {
            request.run();
            answered.incrementAndGet();
          }
        };
    threads.add(Thread.ofVirtual().start(all));
  }

  private void expect(String expected, String answer) {
    if (!answer.equals(expected)) {
      failures.add(answer);
    }
  }
}
