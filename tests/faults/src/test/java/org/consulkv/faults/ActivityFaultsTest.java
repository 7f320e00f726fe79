package org.consulkv.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.faults.node.Retry.succeed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.consulkv.base.text.GoDuration;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Credentials;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// After an incident, the activity log says what happened and in which order, and those who have
/// followed it have got each row once.
@FaultTier
class ActivityFaultsTest {
  /// A row names restarted servers only after a longer outage, and servers can restart faster.
  private static final Duration MAX_FAILOVER = Duration.ofSeconds(3);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final List<Process> commands = new ArrayList<>();

  @AfterEach
  void stopCommands() {
    commands.forEach(ActivityFaultsTest::kill);
  }

  @Test
  void recordsAChangedKeyADeadBackendAndALostMajorityInOrder() throws Exception {
    Path watched = Files.createFile(folder.resolve("watched"));
    String watches =
        "[{ type = \"activity\", token = \"%s\", handler = \"cat >> %s\" }]"
            .formatted(Credentials.TOKEN, watched);
    try (Cluster cluster =
        Cluster.start(
            folder, 3, it -> it.withAccessControl().with("kv_history", "{ enabled = true }"))) {
      Node agent = cluster.startClientAgent(it -> it.withAccessControl().with("watches", watches));
      agent.awaitRegistered();
      await("the watch", () -> agent.log().contains("watch of the activity log started"));
      Path followed = folder.resolve("followed");
      start(agent, followed, "activity", "-follow", "-format=json");

      Process backend = startBackend(agent);
      succeed("change a key", () -> agent.client().put("/v1/kv/app/color", "green"));
      kill(backend);
      await(
          "the failure",
          () -> read(watched).contains("web on " + agent.settings().name() + " failed: "));
      Node leader = cluster.leader();
      Duration outage = loseTheMajority(cluster, leader);
      Process _ = startBackend(agent);
      succeed("restore the key", () -> agent.client().put("/v1/kv/app/color", "blue"));

      String name = leader.settings().name();
      assertThat(run(agent, "activity"))
          .containsSubsequence(
              "Instance web on " + agent.settings().name() + " was registered",
              "became healthy",
              "Key app/color was created",
              "Instance web on " + agent.settings().name() + " failed: ",
              " became the leader",
              " without a leader",
              "Instance web on ",
              "Key app/color was updated")
          .doesNotContain("green");
      List<JsonNode> elections = rows(agent, "?filter=Kind==leader");
      assertThat(elections)
          .anySatisfy(row -> {
            assertThat(row.path("Reason").asString())
                .containsPattern("(restarted|not back yet): .*" + name);
            assertThat(GoDuration.parse(row.path("Leaderless").asString("0s")))
                .isGreaterThanOrEqualTo(outage);
          });
      assertEachRowArrivesOnce(agent, watched, followed);
    }
  }

  /// Kills the leader and a follower, and starts them again. The survivor lacks the last write, so
  /// a restarted server usually wins, although only the survivor knows for how long there was none.
  ///
  /// @return a time for which there certainly was no leader
  private static Duration loseTheMajority(Cluster cluster, Node leader) {
    Node survivor = cluster.others(leader).getFirst();
    Node follower = cluster.others(leader).getLast();
    cluster.network().cut(cluster.machine(leader), cluster.machine(survivor));
    succeed("write without the survivor", () -> leader.client().put("/v1/kv/ahead", ""));
    leader.kill();
    long startNanos = System.nanoTime();
    follower.kill();
    cluster.network().heal();
    await(
        "the loss of the leader",
        () ->
            survivor.client().get("/v1/status/leader") instanceof Answer.Reply reply
                && !reply.body().contains(":"));
    await("more than a failover", () -> System.nanoTime() - startNanos > MAX_FAILOVER.toNanos());
    Duration outage = Duration.ofNanos(System.nanoTime() - startNanos);
    leader.start();
    follower.start();
    return outage;
  }

  private void assertEachRowArrivesOnce(Node agent, Path watched, Path followed) {
    List<Long> all = ids(rows(agent, ""));
    await("the watch", () -> ids(lines(watched)).contains(all.getLast()));
    await("-follow", () -> read(followed).contains("\"Key app/color was updated"));
    await("-follow", () -> ids(lines(followed)).contains(all.getLast()));

    List<Long> delivered = ids(lines(watched));
    long firstOfBackend = ids(rows(agent, "?filter=ServiceName==web")).getFirst();
    assertThat(delivered.getFirst()).isBetween(2L, firstOfBackend);
    assertThat(delivered)
        .startsWith(all.stream().filter(id -> id >= delivered.getFirst()).toArray(Long[]::new))
        .doesNotHaveDuplicates();
    List<JsonNode> printed = lines(followed);
    assertThat(ids(printed)).startsWith(all.toArray(Long[]::new)).doesNotHaveDuplicates();
    assertThat(printed.stream().map(row -> row.path("Index").asLong()).toList()).isSorted();
    assertThat(printed)
        .filteredOn(row -> row.path("Key").asString().equals("app/color"))
        .hasSize(2);
    assertThat(lines(watched))
        .filteredOn(row -> row.path("Failure").asBoolean())
        .filteredOn(row -> row.path("ServiceName").asString().equals("web"))
        .as("only the crash is a failure, and neither start")
        .hasSize(1);
  }

  private Process startBackend(Node agent) throws IOException {
    Path log = folder.resolve("backend" + commands.size());
    Process backend =
        start(agent, log, "services", "run", "-name=web", "-id=web", "--", "sleep", "600");
    await(
        "a healthy backend",
        () ->
            succeed("read its health", () -> agent.client().get("/v1/health/service/web?passing"))
                .contains("\"web\""));
    return backend;
  }

  private Process start(Node agent, Path output, String... arguments) throws IOException {
    Process command = agent.command(arguments).redirectOutput(output.toFile()).start();
    commands.add(command);
    return command;
  }

  private static String run(Node agent, String... arguments) throws IOException {
    String output =
        new String(agent.command(arguments).start().getInputStream().readAllBytes(), UTF_8);
    System.out.println(output);
    return output;
  }

  private static void kill(Process command) {
    List<ProcessHandle> children = command.descendants().toList();
    command.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  private static List<JsonNode> rows(Node agent, String query) {
    String page = succeed("read the log", () -> agent.client().get("/v1/activity" + query));
    return KvJson.tree(page).path("Rows").valueStream().toList();
  }

  /// The rows in the complete lines of JSON in a file.
  private static List<JsonNode> lines(Path file) {
    String text = read(file);
    List<JsonNode> rows = new ArrayList<>();
    for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
      if (line.startsWith("[")) {
        KvJson.tree(line).forEach(rows::add);
      } else if (line.startsWith("{")) {
        rows.add(KvJson.tree(line));
      }
    }
    return rows;
  }

  /// A change of a key has no ID.
  private static List<Long> ids(List<JsonNode> rows) {
    return rows.stream()
        .filter(row -> !row.path("Kind").asString().equals("value"))
        .map(row -> row.path("ID").asLong())
        .toList();
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void await(String what, BooleanSupplier condition) {
    Await.until(TimeLimits.HANG, condition, () -> what);
  }
}
