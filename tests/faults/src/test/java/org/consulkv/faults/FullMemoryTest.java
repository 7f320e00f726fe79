package org.consulkv.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Fills the heap of a server with values.
@FaultTier
class FullMemoryTest {
  private static final String VALUE = "x".repeat(500_000);
  private static final String SMALL_HEAP = "-Xmx160m";

  /// More values than any heap here can hold.
  private static final int TOO_MANY = 1_000;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void aServerRefusesWritesAndKeepsServing() {
    NodeSettings settings = NodeSettings.alone(folder).withJavaOptions(SMALL_HEAP);
    try (Node node = new Node(settings).start()) {
      int written = writeUntilRefused(node.client(), "n1");

      assertKeepsServing(node, written);

      node.kill();
      node.start();

      assertThat(node.client().get("/v1/kv/full/20?raw").reply().body()).isEqualTo(VALUE);
    }
  }

  @Test
  void aFullServerRestoresItsOwnSnapshot() throws Exception {
    NodeSettings settings = NodeSettings.alone(folder).withJavaOptions("-Xmx128m");
    try (Node node = new Node(settings).start()) {
      int written = writeUntilRefused(node.client(), "n1");
      String last = "/v1/kv/full/" + (written - 1) + "?raw";
      assertThat(node.client().delete("/v1/kv/?recurse").reply().status()).isEqualTo(200);
      Path saved = node.files(".*-before-delete\\.snap").getFirst();

      restore(node, saved);
      assertThat(node.client().get(last).reply().body()).isEqualTo(VALUE);

      assertThat(node.client().delete("/v1/kv/full/0").reply().status()).isEqualTo(200);
      restore(node, saved); // over nearly the same keys
      node.kill();
      node.start();

      assertThat(node.client().get("/v1/kv/full/0?raw").reply().body()).isEqualTo(VALUE);
      assertThat(node.client().get(last).reply().body()).isEqualTo(VALUE);
    }
  }

  private static void restore(Node node, Path file) throws Exception {
    Process command = node.command("snapshot", "restore", file.toString()).start();
    String output = new String(command.getInputStream().readAllBytes(), UTF_8);
    assertThat(command.waitFor()).as(() -> output + node.tail()).isZero();
  }

  @Test
  void aLeaderRefusesWritesThatAnotherServerHasNoMemoryFor() {
    try (Cluster cluster =
        Cluster.start(
            folder,
            3,
            settings ->
                settings
                    .with("performance", "{ raft_multiplier = 5 }")
                    .withJavaOptions(settings.name().equals("n2") ? SMALL_HEAP : "-Xmx1g"))) {
      List<Node> nodes = cluster.nodes();
      int written = writeUntilRefused(nodes.getFirst().client(), "n2");

      for (Node node : nodes) {
        assertThat(node.client().get("/v1/kv/full/1?raw").reply().body()).isEqualTo(VALUE);
      }
      assertKeepsServing(nodes.getFirst(), written);
    }
  }

  /// Returns the number of values that were written. Ignores other failures, which occur when the
  /// leader changes on a busy machine.
  private static int writeUntilRefused(Client client, String server) {
    String refusal = "the memory of server " + server + " is nearly full, nothing was changed";
    int written = 0;
    Answer last = new Answer.NotSent("nothing was written");
    for (int i = 0; i < TOO_MANY; i++) {
      last = client.put("/v1/kv/full/" + written, VALUE);
      if (last instanceof Answer.Reply reply) {
        if (reply.body().startsWith(refusal)) {
          assertThat(reply.status()).isEqualTo(500);
          return written;
        }
        written += reply.status() == 200 ? 1 : 0;
      }
    }
    throw new AssertionError("the memory does not fill up; the last answer is " + last);
  }

  private static void assertKeepsServing(Node node, int written) {
    Client client = node.client();
    assertThat(written).isGreaterThan(50);
    assertThat(client.get("/v1/kv/full/" + (written - 1) + "?raw").reply().body()).isEqualTo(VALUE);
    for (int i = 0; i < 20; i++) {
      assertThat(client.delete("/v1/kv/full/" + i).reply().status()).isEqualTo(200);
    }
    // A snapshot that is being written keeps deleted values. The next measurement is 30 s later.
    Await.until(
        TimeLimits.HANG,
        () -> client.put("/v1/kv/full/again", VALUE).reply().status() == 200,
        () -> "writes are accepted again after deletions" + node.tail());
  }
}
