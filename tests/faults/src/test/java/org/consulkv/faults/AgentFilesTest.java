package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Filesystem;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Shell;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Faults of the files outside the Raft log, including the agent's own log.
@FaultTier
class AgentFilesTest {
  private static final String CHECK = "{\"Name\":\"ttl\",\"TTL\":\"10m\"}";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void keepsItsIdentityWithAFlippedBitInEachFileAndAFullDisk() throws IOException {
    try (Filesystem disk = Filesystem.inMemory(folder.resolve("disk"), 64);
        Cluster cluster = Cluster.start(folder, 3, settings -> withKeyring(settings, disk))) {
      Node node = cluster.nodes().getFirst();
      String id = Files.readString(disk.root().resolve("node-id"));
      Await.until(() -> Files.exists(disk.root().resolve("server_metadata.json")));
      node.kill();
      List<Path> files = node.files("node-id|raft/cluster|server_metadata.json|serf/.*keyring");
      for (Path file : files) {
        byte[] bytes = Files.readAllBytes(file);
        bytes[5] ^= 1;
        Files.write(file, bytes);
      }
      Path filler = disk.fill(0);

      node.launch();

      Await.until(
          TimeLimits.HANG,
          () ->
              node.client().get("/v1/agent/self") instanceof Answer.Reply reply
                  && reply.body().contains(id),
          () -> "it starts with its id" + node.tail());
      assertThat(files)
          .hasSize(5)
          .allSatisfy(file ->
              assertThat(node.log())
                  .containsPattern("restoring a corrupt file.* file=" + Pattern.quote(file + " ")));
      Files.delete(filler);
      node.awaitServing();
      Replicas.assertAgree(cluster.nodes());
    }
  }

  @Test
  void answersWhileAllItsFilesAreFrozen() {
    try (Filesystem disk =
            Filesystem.inImage(folder.resolve("image"), folder.resolve("disk"), 128);
        Node node =
            new Node(
                NodeSettings.alone(disk.root())
                    .with("log_level", "\"debug\"")
                    .with("log_file", "\"" + disk.root().resolve("logs") + "/\"")
                    .with("telemetry", "{ prometheus_retention_time = \"1m\" }")
                    .withJavaOptions("-Djdk.virtualThreadScheduler.parallelism=1"))) {
      Client client = node.start().client();
      assertThat(client.put("/v1/kv/key", "value").reply().status()).isEqualTo(200);
      assertThat(client.put("/v1/agent/check/register", CHECK).reply().status()).isEqualTo(200);

      Shell.run(List.of("fsfreeze", "--freeze", disk.root().toString()));
      try {
        assertThat(client.put("/v1/kv/other", "", Duration.ofSeconds(1)))
            .isNotInstanceOf(Answer.Reply.class);
        assertThat(
                client.put(
                    "/v1/agent/service/register", "{\"Name\":\"web\"}", Duration.ofSeconds(1)))
            .isNotInstanceOf(Answer.Reply.class);
        for (String path : List.of("agent/check/pass/ttl", "event/fire/deploy")) {
          assertThat(client.put("/v1/" + path, "").reply().status()).as(path).isEqualTo(200);
        }
        for (String path :
            List.of(
                "agent/vitals",
                "agent/metrics?format=prometheus",
                "agent/host",
                "agent/self",
                "agent/members",
                "agent/checks",
                "status/leader",
                "kv/key?stale")) {
          assertThat(client.get("/v1/" + path))
              .as(path)
              .isInstanceOfSatisfying(
                  Answer.Reply.class, reply -> assertThat(reply.status()).as(path).isEqualTo(200));
        }
      } finally {
        Shell.run(List.of("fsfreeze", "--unfreeze", disk.root().toString()));
      }

      Await.until(() -> client.get("/v1/agent/services").reply().body().contains("web"));
      node.terminate();
      assertThat(node.log()).contains("new event: name=deploy", "Exit code");
    }
  }

  /// Puts the first server on the disk.
  private static NodeSettings withKeyring(NodeSettings settings, Filesystem disk) {
    return (settings.name().endsWith("1") ? settings.in(disk.root()) : settings)
        .with("encrypt", "\"AAECAwQFBgcICQoLDA0ODw==\"");
  }
}
