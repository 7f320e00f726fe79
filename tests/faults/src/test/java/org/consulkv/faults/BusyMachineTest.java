package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.Voters;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Servers with the default timeouts share the processors and the disk with other work. None of
/// them may be taken for degraded so that the leader changes.
@Timeout(value = 2, unit = TimeUnit.HOURS)
@FaultTier
@LongFaultsOnly
@Isolated
class BusyMachineTest {
  private static final Duration DURATION =
      TimeSlice.ofThisRun().cap(Duration.ofSeconds(Long.getLong("faults.busy_seconds", 600)));
  private static final int WRITERS_PER_SERVER = 16;
  private static final int KEYS = 10_000;
  private static final int MAX_VALUE_BYTES = 8_000;
  private static final int OTHER_FILE_BYTES = 16 << 20;

  private final AtomicLong written = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void heavyWritesCauseNoElection() {
    try (Cluster cluster =
        Cluster.start(folder, 3, settings -> settings.with("performance", "{}"))) {
      Voters.awaitAllSee(cluster.nodes());
      long term = DiskCluster.term(cluster);

      try (Repeater work = new Repeater()) {
        for (int i = 0; i < WRITERS_PER_SERVER; i++) {
          cluster.nodes().forEach(server -> work.repeat(Duration.ZERO, () -> write(server)));
        }
        work.repeat(Duration.ofMillis(500), this::writeAnotherFile);
        occupyAllProcessors();
      }

      System.out.printf(
          "%d writes succeeded and %d failed in %d s%n",
          written.get(), failed.get(), DURATION.toSeconds());
      assertThat(DiskCluster.term(cluster)).as("term: %s", cluster.tails()).isEqualTo(term);
      assertThat(written.get()).as("successful writes").isGreaterThan(failed.get());
      for (Node server : cluster.nodes()) {
        assertThat(new Kv(server.client()).put("busy/last", "v").done()).isPresent();
      }
      Replicas.assertAgree(cluster.nodes());
    }
  }

  private void write(Node server) {
    Random random = ThreadLocalRandom.current();
    String value = "v".repeat(random.nextInt(MAX_VALUE_BYTES));
    boolean done =
        new Kv(server.client()).put("busy/" + random.nextInt(KEYS), value).done().isPresent();
    (done ? written : failed).incrementAndGet();
  }

  private void writeAnotherFile() {
    try (FileChannel file =
        FileChannel.open(
            folder.resolve("other"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(OTHER_FILE_BYTES));
      file.force(true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns after [#DURATION].
  private static void occupyAllProcessors() {
    long start = System.nanoTime();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        threads.execute(() -> {
          while (System.nanoTime() - start < DURATION.toNanos()) {
            Thread.onSpinWait();
          }
        });
      }
    }
  }
}
