package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Host;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Ports;
import org.consulkv.faults.node.Shell;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Follows the instructions that `consul agent -server -secure` prints.
@FaultTier
class SecureClusterTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void formsAClusterFromTheJoinFilesAndRevealsNoSecret() throws IOException {
    try (Node first = node("first", true);
        Node second = node("second", true);
        Node client = node("client", false)) {
      first.launchWith("-secure");
      Await.until(TimeLimits.HANG, () -> first.log().contains("Started HTTPS server"), first::tail);
      assertThat(first.log())
          .contains(
              file("cli.env").toString(),
              file("join-server.json").toString(),
              file("join-client.json").toString());
      second.launchWith("-secure-join=" + file("join-server.json"));
      client.launchWith("-secure-join=" + file("join-client.json"));

      try (var operator =
          new Client(
              "http://127.0.0.1:" + client.settings().ports().http(), secret("management.token"))) {
        for (Node node : List.of(first, second, client)) {
          // Only the agent itself writes its metadata to the catalog.
          await(operator, "/v1/catalog/node/" + node.settings().name(), "own-metadata", node);
        }
        await(operator, "/v1/operator/raft/configuration", "second", first);
        assertThat(Shell.failure(withCliEnvironment(first.command("kv", "put", "a", "stored"))))
            .isEmpty();
        assertThat(client.client().get("/v1/kv/a").reply().status()).isEqualTo(403);
        assertThat(client.client().put("/v1/acl/bootstrap", "").reply().status()).isEqualTo(403);

        first.kill();
        first.launchWith("-secure");
        Await.until(
            TimeLimits.HANG,
            () ->
                operator.put("/v1/kv/b", "") instanceof Answer.Reply reply && reply.status() == 200,
            first::tail);
        await(operator, "/v1/kv/a?raw", "stored", first);
      }
      assertThat(first.log() + second.log() + client.log() + secret("cli.env"))
          .doesNotContain(
              secret("management.token"),
              secret("agent.token"),
              secret("server.token"),
              secret("gossip.key"),
              "PRIVATE KEY");
    }
  }

  @Test
  void givesEachClientAgentATokenForOnlyItsNodeAlsoAfterARestore() throws IOException {
    String snapshot = folder.resolve("early.snap").toString();
    try (Node first = node("first", true);
        Node client = node("client", false)) {
      first.launchWith("-secure");
      await(first.client(), "/v1/agent/ready", "ready", first);
      String address = "http://127.0.0.1:" + first.settings().ports().http();
      try (var operator = new Client(address, secret("management.token"));
          var shared = new Client(address, secret("agent.token"))) {
        await(operator, "/v1/catalog/node/first", "own-metadata", first);
        assertThat(Shell.failure(withCliEnvironment(first.command("snapshot", "save", snapshot))))
            .isEmpty();
        client.launchWith("-secure-join=" + file("join-client.json"));
        await(operator, "/v1/catalog/node/client", "own-metadata", client);

        for (String node : List.of("first", "client")) {
          String body = "{\"Node\": \"" + node + "\"}";
          assertThat(shared.put("/v1/catalog/deregister", body).reply().status()).isEqualTo(403);
        }
        await(operator, "/v1/acl/tokens", "Agent token of the node client", client);

        assertThat(
                Shell.failure(withCliEnvironment(first.command("snapshot", "restore", snapshot))))
            .isEmpty();
        await(operator, "/v1/acl/tokens", "Agent token of the node client", client);
        await(operator, "/v1/catalog/node/client", "own-metadata", client);
      }
    }
  }

  /// A restore replaces all tokens, and such a snapshot has none.
  @Test
  void keepsItsTokensWhenItRestoresASnapshotWithoutAccessControl() throws IOException {
    String snapshot = folder.resolve("open.snap").toString();
    try (Node open = node("open", true);
        Node first = node("first", true)) {
      open.launchWith("-bootstrap");
      first.launchWith("-secure");
      open.awaitRegistered();
      assertThat(Shell.failure(open.command("kv", "put", "a", "migrated"))).isEmpty();
      assertThat(Shell.failure(open.command("snapshot", "save", snapshot))).isEmpty();
      await(first.client(), "/v1/agent/ready", "ready", first);

      assertThat(Shell.failure(withCliEnvironment(first.command("snapshot", "restore", snapshot))))
          .isEmpty();

      try (var operator =
          new Client(
              "http://127.0.0.1:" + first.settings().ports().http(), secret("management.token"))) {
        await(operator, "/v1/kv/a?raw", "migrated", first);
        await(operator, "/v1/catalog/node/first", "own-metadata", first);
      }
      assertThat(first.client().get("/v1/kv/a").reply().status()).isEqualTo(403);
    }
  }

  private ProcessBuilder withCliEnvironment(ProcessBuilder command) {
    command
        .command()
        .addAll(0, List.of("sh", "-c", ". \"$0\" && exec \"$@\"", file("cli.env").toString()));
    return command;
  }

  private static void await(Client operator, String path, String expected, Node node) {
    Await.until(
        TimeLimits.HANG,
        () -> operator.get(path) instanceof Answer.Reply reply && reply.body().contains(expected),
        () -> path + " contains " + expected + node.tail());
  }

  private Node node(String name, boolean server) {
    Map<String, String> options =
        Map.of(
            "server",
            Boolean.toString(server),
            "log_level",
            "\"debug\"",
            "retry_interval",
            "\"1s\"",
            "node_meta",
            "{ source = \"own-metadata\" }",
            "performance",
            "{ raft_multiplier = 1 }",
            "limits",
            "{ https_handshake_timeout = \"1m\", rpc_handshake_timeout = \"1m\" }",
            "ports",
            "{ https = " + FreePort.next() + " }");
    return new Node(
        new NodeSettings(
            name,
            Host.LOOPBACK,
            Ports.free(),
            folder.resolve(name),
            folder.resolve(name + ".log"),
            options,
            Distribution.current(),
            ""));
  }

  private Path file(String name) {
    return folder.resolve("first/secure").resolve(name);
  }

  private String secret(String name) throws IOException {
    return Files.readString(file(name)).strip();
  }
}
