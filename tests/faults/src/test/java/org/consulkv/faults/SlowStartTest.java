package org.consulkv.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// A server whose files take long to load. A named pipe in place of one of them holds the start.
@FaultTier
class SlowStartTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void reportsItsProgressAndAnswersNoReadUntilItHasLoadedItsFiles() throws Exception {
    NodeSettings settings =
        NodeSettings.alone(folder).with("performance", "{ rpc_hold_timeout = \"200ms\" }");
    try (Node node = new Node(settings).start()) {
      assertThat(text(node.client().put("/v1/kv/a", "1"))).isEqualTo("200 true");
      node.terminate();
      Path pipe = node.files(".*/raft-meta").getFirst().resolveSibling("../progress");
      assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

      node.launch();
      Await.until(
          TimeLimits.HANG,
          () -> text(node.client().get("/v1/agent/ready")).startsWith("503"),
          () -> "the listeners are open" + node.tail());

      assertThat(text(node.client().get("/v1/agent/ready")))
          .isEqualTo("503 this server is verifying its log");
      assertThat(text(node.client().get("/v1/kv/a?stale"))).isEqualTo("500 No cluster leader");
      assertThat(doctor(node))
          .contains("server-loading", "verifying its log")
          .doesNotContain("no-leader");

      release(pipe);
      node.awaitServing();
      assertThat(text(node.client().get("/v1/kv/a?stale&raw"))).isEqualTo("200 1");
      assertThat(doctor(node)).doesNotContain("server-loading");
    }
  }

  private static void release(Path pipe) throws IOException {
    try (OutputStream _ = Files.newOutputStream(pipe)) {
      Files.delete(pipe);
    }
  }

  private static String doctor(Node node) throws IOException {
    return new String(node.command("doctor").start().getInputStream().readAllBytes(), UTF_8);
  }

  private static String text(Answer answer) {
    return answer instanceof Answer.Reply reply
        ? reply.status() + " " + reply.body().strip()
        : answer.toString();
  }
}
