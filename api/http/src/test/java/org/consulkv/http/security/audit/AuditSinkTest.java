package org.consulkv.http.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.consulkv.base.file.FileModes;
import org.consulkv.config.security.AuditConfig;
import org.consulkv.telemetry.log.LogFile;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditSinkTest {
  private final Deque<Runnable> disk = new ArrayDeque<>();
  private final AtomicLong dropped = new AtomicLong();

  @TempDir Path folder;

  private AuditSink sink() throws IOException {
    var config =
        new AuditConfig.Sink(
            "s", folder + "/audit.json", FileModes.permissions(0600), true, 1, Duration.ZERO, 1);
    return new AuditSink(
        config, new LogFile(config, new VirtualTime()), disk::add, dropped::addAndGet);
  }

  @Test
  void refusesNewRequestsBeforeOutcomesWhileTheDiskStalls() throws IOException {
    AuditSink sink = sink();
    String large = "x".repeat(AuditSink.QUEUE_CHARS);
    CompletableFuture<Boolean> first = sink.append(large, false);
    assertThat(sink.append("start", false)).isCompletedWithValue(false);
    assertThat(sink.append(large, true)).isNotDone();
    assertThat(sink.append("outcome", true)).isCompletedWithValue(false);
    assertThat(dropped).hasValue(2);
    var _ = sink.close();
    assertThat(first).isNotDone();
    disk.forEach(Runnable::run);
    assertThat(first).isCompletedWithValue(true);
  }

  @Test
  void rotatesToFilesWithTheConfiguredMode() throws IOException {
    AuditSink sink = sink();
    for (String event : List.of("1", "2", "3")) {
      var _ = sink.append(event, false);
      disk.remove().run();
    }
    var _ = sink.close();
    disk.remove().run();
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files.sorted().toList())
          .allSatisfy(file ->
              assertThat(Files.getPosixFilePermissions(file))
                  .isEqualTo(PosixFilePermissions.fromString("rw-------")))
          .map(Files::readString)
          .containsExactly("2\n", "3\n");
    }
  }
}
