package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.consensus.config.RatisLogConfig.Snapshots;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.ports.LogStatus;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@IntegrationTier
class RatisLogCrashTest {
  @TempDir Path directory;

  private final ConcurrentLinkedQueue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean writing = new AtomicBoolean(true);

  @Test
  void aCrashLosesNoAcknowledgedWriteAndIndexesNeverDecrease() throws IOException {
    Path[] directories = new Path[4];
    for (int i = 0; i < directories.length; i++) {
      directories[i] = directory.resolve("generation" + i);
    }
    var server = new RestartableLog(directories[0]);
    long index = 0;
    for (int i = 0; i < directories.length; i++) {
      server
          .with(
              TestLogConfig.withSnapshots(server.config(), new Snapshots(1, Duration.ofDays(1), 0)))
          .open();
      LogStatus recovered = server.log().status();
      assertThat(server.stateMachine().commands())
          .containsAll(acknowledged)
          .doesNotHaveDuplicates();
      assertThat(recovered.lastLogIndex()).isGreaterThan(index);
      server.commitMany("generation" + i + "-", 100);
      if (i == 2) {
        server.log().compact().join();
      }
      if (i + 1 < directories.length) {
        List<CompletableFuture<Void>> writers = startWriters(server, "writer" + i + "-");
        awaitWrites(500);
        index = server.log().status().commitIndex();
        List<String> before = List.copyOf(acknowledged);
        RestartableLog crashed = server.copyTo(directories[i + 1]);
        writing.set(false);
        writers.forEach(writer -> writer.orTimeout(20, SECONDS).join());
        server.close();
        acknowledged.clear();
        acknowledged.addAll(before);
        server = crashed;
      }
    }
    server.close();
  }

  private List<CompletableFuture<Void>> startWriters(RestartableLog server, String name) {
    writing.set(true);
    return List.of(
        CompletableFuture.runAsync(() -> write(server, name + "a")),
        CompletableFuture.runAsync(() -> write(server, name + "b")));
  }

  private void write(RestartableLog server, String name) {
    for (int i = 0; writing.get(); i++) {
      String command = name + i;
      server.commit(command);
      acknowledged.add(command);
    }
  }

  private void awaitWrites(int count) {
    int target = acknowledged.size() + count;
    Await.until(() -> acknowledged.size() >= target);
  }
}
