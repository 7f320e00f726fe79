package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Filesystem;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.workload.IndexedWrites;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@FaultTier
class FullDiskTest {
  private static final int DISK_MEBIBYTES = 64;
  private static final int VALUE_BYTES = 30_000;
  private static final int WRITES_THAT_FILL_IT = 5_000;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private Filesystem disk;
  private Node node;
  private IndexedWrites keys;

  @BeforeEach
  void startOnASmallDisk() {
    disk = Filesystem.inMemory(folder.resolve("disk"), DISK_MEBIBYTES);
    node = new Node(NodeSettings.alone(folder).in(disk.root().resolve("data"))).start();
    keys = new IndexedWrites(node, VALUE_BYTES);
    keys.write(20);
  }

  @AfterEach
  void stop() {
    if (node != null) {
      node.close();
    }
    if (disk != null) {
      disk.close();
    }
  }

  @Test
  void refusesWritesWithTheReason() {
    disk.fill(0);

    writeUntilRefused();

    Answer.Reply refusal = node.client().put("/v1/kv/more", "x".repeat(VALUE_BYTES)).reply();
    assertThat(refusal.status()).isEqualTo(500);
    assertThat(refusal.body()).containsIgnoringCase("no space left");
  }

  @Test
  void refusesARegistrationWithTheReason() {
    disk.fill(0);

    String service = "{\"Name\":\"web\",\"Check\":{\"TTL\":\"1m\"}}";
    Answer.Reply refusal = node.client().put("/v1/agent/service/register", service).reply();
    assertThat(refusal.body()).containsIgnoringCase("no space left").contains("Free space");
    assertThat(node.client().get("/v1/agent/services").reply().body()).doesNotContain("web");
  }

  @Test
  void stillAnswersReads() {
    disk.fill(0);

    writeUntilRefused();

    assertThat(keys.stored()).isEqualTo(keys.written());
    Kv kv = new Kv(node.client());
    for (ReadConsistency reading : ReadConsistency.values()) {
      assertThat(kv.get("numbered/000001", reading).get().entries()).hasSize(1);
    }
  }

  @Test
  void acceptsWritesAgainOnceThereIsSpace() throws IOException {
    Path filler = disk.fill(0);
    writeUntilRefused();
    int beforeRefusal = keys.written();

    Files.delete(filler);

    Await.until(
        TimeLimits.HANG,
        () -> keys.writeOne() instanceof Outcome.Done,
        () -> "writes are taken again" + node.tail());
    keys.write(20);
    assertThat(keys.stored()).isEqualTo(keys.written()).isGreaterThan(beforeRefusal + 20);
    node.kill();
    node.start();
    assertThat(keys.stored()).isEqualTo(keys.written());
  }

  @Test
  void losesNoAcknowledgedWriteWhenKilledWithAFullDisk() throws IOException {
    Path filler = disk.fill(10 << 20);
    writeUntilRefused();
    node.kill();
    Files.delete(filler);

    node.start();

    assertThat(keys.stored()).isEqualTo(keys.written());
    keys.write(20);
  }

  @Test
  void losesNoAcknowledgedWriteWhenItFillsTheDiskItself() {
    writeUntilRefused();

    assertThat(keys.stored()).isEqualTo(keys.written());
  }

  private void writeUntilRefused() {
    for (int i = 0; i < WRITES_THAT_FILL_IT; i++) {
      if (!(keys.writeOne() instanceof Outcome.Done)) {
        return;
      }
    }
    throw new AssertionError("the disk does not fill up");
  }
}
