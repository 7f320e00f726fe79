package org.consulkv.consensus.ratisdefects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.consensus.ratisdefects.Messages.commands;
import static org.consulkv.consensus.ratisdefects.Messages.snapshot;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.fixed;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Missing syncs, as the flight recorder of the JDK observes them. Starting it is too slow for a
/// unit test.
@ProcessTier
class SyncDefectsTest {
  @TempDir Path directory;
  private UnmodifiedRatis ratis;

  @BeforeEach
  void create() {
    ratis = new UnmodifiedRatis(directory);
  }

  @AfterEach
  void close() throws IOException {
    ratis.close();
  }

  @Test
  void acknowledgesASnapshotThatItHasNotSynced() throws IOException {
    ratis.start();

    List<String> synced =
        syncedFiles(() ->
            assertThat(ratis.install(snapshot(1, 10))).isEqualTo(InstallSnapshotResult.SUCCESS));

    assertThat(synced).as("the recording sees the syncs of Ratis").contains("raft-meta.tmp");
    assertThat(synced)
        .as(fixed("the sync in SnapshotReceiver.storeFinished"))
        .doesNotContain("snapshot.1_10");
  }

  @Test
  void acknowledgesEntriesThatItFindsWithoutSyncingThem() throws IOException {
    AppendEntriesRequestProto.Builder request = commands(0, 2);
    try (var earlier = new UnmodifiedRatis(directory)) {
      earlier.start();
      assertThat(syncedFiles(() -> earlier.append(request)))
          .as("the recording sees the syncs of Ratis")
          .contains("log_inprogress_0");
    }

    List<String> synced =
        syncedFiles(() -> {
          ratis.start();
          ratis.append(request);
        });

    assertThat(synced)
        .as(fixed("the sync of the log's end in LogFiles"))
        .doesNotContain("log_inprogress_0");
  }

  @Test
  void acknowledgesEntriesOfASegmentWhoseDirectoryItHasNotSynced() throws IOException {
    ratis.start();

    List<String> synced = syncedFiles(() -> ratis.append(commands(0, 2)));

    assertThat(synced).as("the recording sees the syncs of Ratis").contains("log_inprogress_0");
    assertThat(synced.subList(synced.indexOf("log_inprogress_0"), synced.size()))
        .as(fixed("SegmentDirectory"))
        .doesNotContain("current");
  }

  private interface Steps {
    void run() throws IOException;
  }

  /// Returns the names of the files of this test that are synced during the steps.
  private List<String> syncedFiles(Steps steps) throws IOException {
    Path events = directory.resolve("events.jfr");
    try (var recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      steps.run();
      recording.stop();
      recording.dump(events);
    }
    return RecordingFile.readAllEvents(events).stream()
        .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
        .map(event -> Path.of(Objects.requireNonNullElse(event.getString("path"), "")))
        .filter(file -> file.startsWith(directory))
        .map(file -> file.getFileName().toString())
        .toList();
  }
}
