package org.consulkv.environment.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.consulkv.environment.AgentException;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerMetadataFileTest {
  private static final Duration MAX = Duration.ofHours(6);

  @TempDir Path folder;

  private final VirtualTime time = new VirtualTime();

  @Test
  void acceptsNewServersAndThoseThatRanRecently() {
    try (DataDirectory directory = DataDirectory.open(folder)) {
      assertThatCode(() -> ServerMetadataFile.requireRecent(directory, MAX, time.now()))
          .doesNotThrowAnyException();
      try (ServerMetadataFile _ = ServerMetadataFile.start(directory, time, time, Runnable::run)) {
        time.advance(Duration.ofHours(20));
      }
      time.advance(MAX);
      assertThatCode(() -> ServerMetadataFile.requireRecent(directory, MAX, time.now()))
          .doesNotThrowAnyException();
      time.advance(Duration.ofHours(1));
      assertThatThrownBy(() -> ServerMetadataFile.requireRecent(directory, MAX, time.now()))
          .isInstanceOf(AgentException.class)
          .hasMessageContaining("server_rejoin_age_max (6h0m0s)");
    }
  }

  @Test
  void acceptsAServerWhoseClockWasBehindUntilItStopped() {
    try (DataDirectory directory = DataDirectory.open(folder);
        ServerMetadataFile _ = ServerMetadataFile.start(directory, time, time, Runnable::run)) {
      time.moveWallClock(Duration.ofDays(-30));
      time.advance(Duration.ofHours(8));
      time.moveWallClock(Duration.ofDays(30));
      assertThatCode(() -> ServerMetadataFile.requireRecent(directory, MAX, time.now()))
          .doesNotThrowAnyException();
    }
  }

  @Test
  void acceptsAServerWhoseClockWasCorrectedAfterItsStart() {
    try (DataDirectory directory = DataDirectory.open(folder);
        ServerMetadataFile _ = ServerMetadataFile.start(directory, time, time, Runnable::run)) {
      time.advance(Duration.ofSeconds(1));
      time.moveWallClock(Duration.ofDays(30));
      time.advance(Duration.ofSeconds(10));
      assertThatCode(() -> ServerMetadataFile.requireRecent(directory, MAX, time.now()))
          .doesNotThrowAnyException();
    }
  }

  @Test
  void doesNotWriteOnTheTimerThread() {
    Deque<Runnable> writes = new ArrayDeque<>();
    try (DataDirectory directory = DataDirectory.open(folder);
        ServerMetadataFile _ = ServerMetadataFile.start(directory, time, time, writes::add)) {
      time.advance(Duration.ofHours(1));
      assertThat(folder.resolve("server_metadata.json")).doesNotExist();
      writes.remove().run();
      assertThat(folder.resolve("server_metadata.json")).exists();
    }
  }

  @Test
  void rejectsAMalformedFile() throws IOException {
    Files.writeString(folder.resolve("server_metadata.json"), "{");
    try (DataDirectory directory = DataDirectory.open(folder)) {
      assertThatThrownBy(() -> ServerMetadataFile.requireRecent(directory, MAX, time.now()))
          .isInstanceOf(AgentException.class)
          .hasMessageContaining("malformed");
    }
  }
}
