package org.consulkv.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server applies another value than the others, although all checksums of its files are right.
@FaultTier
class DivergedStateTest {
  private static final String VALUE = "the right value";
  private static final int SEGMENT_HEADER_BYTES = 8;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theServerFetchesTheStateOfTheMajority(boolean underWrites) throws IOException {
    try (Cluster cluster = Cluster.start(folder, 3, settings -> settings)) {
      Node leader = cluster.leader();
      Node victim = cluster.others(leader).getFirst();
      assertThat(leader.client().put("/v1/kv/key", VALUE).reply().status()).isEqualTo(200);
      Await.until(() -> hasValue(victim));
      victim.kill();
      changeValue(victim.files("raft/.*/log_inprogress_\\d+").getLast());

      victim.launch();

      Await.until(
          TimeLimits.HANG,
          () -> {
            if (underWrites) {
              var _ = leader.client().put("/v1/kv/other", "x");
            }
            return hasValue(victim);
          },
          () -> "the server is repaired" + cluster.tails());
      assertThat(victim.log()).contains("a majority of the voters has");
      victim.kill();
      victim.start();
      Await.until(() -> hasValue(victim));
      Replicas.assertAgree(cluster.nodes());
      try (Stream<Path> repairs = Files.list(victim.settings().dataDir().resolve("raft/damaged"))) {
        assertThat(repairs).hasSize(1);
      }
      assertThat(cluster.others(victim))
          .allSatisfy(node -> assertThat(node.files("raft/damaged/.*")).isEmpty());
    }
  }

  /// A server that is not ready could get the value from another one.
  private static boolean hasValue(Node node) {
    return node.client().get("/v1/agent/ready") instanceof Answer.Reply ready
        && ready.status() == 200
        && node.client().get("/v1/kv/key?raw&stale") instanceof Answer.Reply read
        && read.body().equals(VALUE)
        && node.client().get("/v1/agent/ready") instanceof Answer.Reply still
        && still.status() == 200;
  }

  /// An entry consists of its length as a varint, its content, and the CRC-32C of both.
  private static void changeValue(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int changed = new String(bytes, ISO_8859_1).indexOf(VALUE);
    bytes[changed] ^= 1;
    ByteBuffer entries = ByteBuffer.wrap(bytes).position(SEGMENT_HEADER_BYTES);
    while (entries.position() < changed) {
      int start = entries.position();
      int length = varint(entries);
      int end = entries.position() + length;
      var crc = new CRC32C();
      crc.update(bytes, start, end - start);
      entries.position(end).putInt((int) crc.getValue());
    }
    Files.write(segment, bytes);
  }

  private static int varint(ByteBuffer in) {
    byte next = in.get();
    return next >= 0 ? next : (next & 0x7f) | (varint(in) << 7);
  }
}
