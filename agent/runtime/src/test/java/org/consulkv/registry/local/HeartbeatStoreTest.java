package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeartbeatStoreTest {
  private final VirtualTime time = new VirtualTime();

  @Test
  void continuesAfterAnUnexpectedException(@TempDir Path directory) {
    var files = new RegistrationFiles(directory, "node1");
    var store =
        new HeartbeatStore(files, id -> Integer.parseInt(id) > 0, time, time, Runnable::run);

    store.save("throws", CheckStatus.PASSING, "", Duration.ofMinutes(1));
    store.save("1", CheckStatus.PASSING, "", Duration.ofMinutes(1));
    time.advance(Duration.ofSeconds(1));

    assertThat(files.heartbeats()).extracting(SavedJson.Heartbeat::checkId).contains("1");
    assertThat(time.failedTasks()).containsExactly("heartbeat_store");
  }

  @Test
  void leavesNoFileOfACheckThatWasDeregisteredBeforeItsHeartbeatWasWritten(
      @TempDir Path directory) {
    var files = new RegistrationFiles(directory, "node1");
    var store = new HeartbeatStore(files, "registered"::equals, time, time, Runnable::run);

    store.save("registered", CheckStatus.PASSING, "", Duration.ofMinutes(1));
    store.save("deregistered", CheckStatus.PASSING, "", Duration.ofMinutes(1));
    time.advance(Duration.ofSeconds(1));

    assertThat(files.heartbeats())
        .extracting(SavedJson.Heartbeat::checkId)
        .containsExactly("registered");
  }
}
