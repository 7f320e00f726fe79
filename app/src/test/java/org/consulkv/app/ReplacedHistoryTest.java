package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The only server returns to a copy of its data directory while a client agent keeps running.
@Timeout(180)
@ProcessTier
class ReplacedHistoryTest {
  private static final String SERVER = "server = true bootstrap = true node_name = \"server\" ";
  private static final String KEY = "/v1/kv/address";

  private final List<TestAgent> agents = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stopAgents() throws IOException {
    for (TestAgent agent : agents.reversed()) {
      agent.close();
    }
  }

  private TestAgent start(String directory, String settings) throws IOException {
    var agent =
        new TestAgent(
            false,
            """
            data_dir = "%s" bind_addr = "127.0.0.1" performance { raft_multiplier = 1 }
            gossip_lan { probe_interval = "300ms" probe_timeout = "200ms" }
            """
                    .formatted(folder.resolve(directory))
                + settings);
    agents.add(agent);
    return agent;
  }

  private static void await(TestAgent agent, String path, String expected) {
    Await.until(
        Duration.ofSeconds(25), () -> agent.get(path).contains(expected), () -> agent.get(path));
  }

  private static String portsOf(TestAgent agent) {
    return " ports { serf_lan = %d server = %d } ".formatted(agent.lanPort, agent.serverPort);
  }

  private static String joining(TestAgent agent) {
    return " retry_join = [\"127.0.0.1:%d\"] ".formatted(agent.lanPort);
  }

  private void copy(String from, String to) throws IOException {
    Path source = folder.resolve(from);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(to).resolve(source.relativize(file)));
      }
    }
  }

  private static void register(TestAgent agent, String service) {
    assertThat(agent.put("/v1/agent/service/register", "{\"Name\":\"" + service + "\"}"))
        .startsWith("200");
    await(agent, "/v1/catalog/services", service);
  }

  private static void write(TestAgent server, int times) {
    for (int i = 0; i < times; i++) {
      Await.until(() -> server.put("/v1/kv/other", "x").equals("200 true"));
    }
  }

  /// @param overtakes whether the copy has a higher index than the history that it replaces
  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true", "false, true"})
  void theClientFollowsTheLeader(boolean restores, boolean overtakes) throws IOException {
    TestAgent first = start("data", SERVER);
    TestAgent client = start("client", "node_name = \"client\"" + joining(first));
    client.awaitRegistered();
    register(client, "dead");
    assertThat(client.put(KEY, "copied")).isEqualTo("200 true");
    first.stop();
    copy("data", "copy");
    if (overtakes) {
      Files.delete(folder.resolve("copy/serf/local.snapshot")); // hides it from the client
      TestAgent apart = start("copy", SERVER);
      write(apart, 100);
      apart.stop();
      Files.copy(
          folder.resolve("data/serf/local.snapshot"),
          folder.resolve("copy/serf/local.snapshot"),
          StandardCopyOption.REPLACE_EXISTING);
    }

    TestAgent second = start("data", SERVER + portsOf(first));
    write(second, 20);
    if (restores) {
      String file = folder.resolve("backup.snap").toString();
      assertThat(second.consul("snapshot", "save", file)).startsWith("Saved");
      assertThat(second.consul("snapshot", "restore", file)).startsWith("Restored");
    }
    register(client, "living");
    assertThat(client.put("/v1/agent/service/deregister/dead", "")).startsWith("200");
    assertThat(client.put(KEY, "abandoned")).isEqualTo("200 true");
    await(client, KEY + "?stale&raw", "abandoned");
    String index = client.get(KEY).replaceAll("(?s).*\"ModifyIndex\": *(\\d+).*", "$1");
    CompletableFuture<String> watcher =
        CompletableFuture.supplyAsync(
            () -> client.get(KEY + "?raw&wait=2m&index=" + index), Thread::startVirtualThread);
    Await.until(() -> !second.get("/v1/catalog/services").contains("dead"));
    second.stop();

    TestAgent third = start("copy", SERVER + portsOf(first));

    await(third, "/v1/catalog/services", "living");
    Await.until(() -> !third.get("/v1/catalog/services").contains("dead"));
    await(client, KEY + "?stale&raw", "copied");
    if (restores || !overtakes) { // otherwise it looks like a restart
      Await.until(Duration.ofSeconds(25), watcher::isDone, () -> "the watcher still waits");
    }
    assertThat(third.put(KEY, "changed")).isEqualTo("200 true");
    await(client, KEY + "?stale&raw", "changed");
    third.stop();
    assertThat(client.get(KEY + "?stale&raw")).isEqualTo("200 changed");
  }
}
