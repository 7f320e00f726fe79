package org.consulkv.node.connect;

import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RenewalThreadTest {
  private static final Path SCHEDULING = Path.of("/proc/thread-self/sched");

  private final RenewalThread renewals = new RenewalThread();

  @AfterEach
  void close() {
    renewals.close();
  }

  @Test
  @ProcessTier
  void hasALongSliceAndTheNormalWeight() throws IOException {
    requireCustomSlices();
    Map<String, String> normal = scheduling();
    assertThat(supplyAsync(RenewalThreadTest::scheduling, renewals).join())
        .containsEntry("se.slice", Long.toString(TimeSlice.LONG.toNanos()))
        .containsEntry("policy", normal.get("policy"))
        .containsEntry("prio", normal.get("prio"));
  }

  @Test
  @ProcessTier
  void doesNotPassItsSliceToThreadsThatItStarts() throws IOException {
    requireCustomSlices();
    Executor child = task -> renewals.execute(() -> Thread.ofPlatform().start(task));
    assertThat(supplyAsync(RenewalThreadTest::scheduling, child).join())
        .containsEntry("se.slice", scheduling().get("se.slice"));
  }

  @Test
  void endsWhenItIsClosedAndStillRunsLateTasks() throws InterruptedException {
    Thread thread = supplyAsync(Thread::currentThread, renewals).join();
    renewals.close();
    assertThat(thread.join(Duration.ofSeconds(30))).isTrue();
    assertThat(supplyAsync(() -> "late", renewals).join()).isEqualTo("late");
  }

  @Test
  void runsWhatDoesNotFitIntoItsQueueOnVirtualThreads() {
    var started = new CompletableFuture<Boolean>();
    var release = new CompletableFuture<Boolean>();
    renewals.execute(() -> {
      started.complete(true);
      release.join();
    });
    try {
      started.join();
      for (int i = 0; i < RenewalThread.MAX_QUEUED; i++) {
        renewals.execute(() -> {});
      }
      assertThat(supplyAsync(() -> Thread.currentThread().isVirtual(), renewals))
          .succeedsWithin(Duration.ofSeconds(30))
          .isEqualTo(true);
    } finally {
      release.complete(true);
    }
  }

  private static void requireCustomSlices() throws IOException {
    String release = System.getProperty("os.version").replaceFirst("[^0-9.].*", "");
    assertThat(Version.parse(release))
        .as("the release of Linux")
        .isGreaterThanOrEqualTo(Version.parse("6.12"));
    assertThat(TimeSlice.mayBeFiltered()).as("a seccomp filter is active").isFalse();
    assertThat(scheduling()).as("the default scheduling policy").containsEntry("policy", "0");
  }

  private static Map<String, String> scheduling() {
    try {
      return Files.readAllLines(SCHEDULING).stream()
          .map(line -> line.split("\\s+:\\s+", 2))
          .filter(fields -> fields.length == 2)
          .collect(Collectors.toMap(fields -> fields[0], fields -> fields[1]));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
