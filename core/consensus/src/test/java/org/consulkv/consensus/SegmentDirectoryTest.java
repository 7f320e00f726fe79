package org.consulkv.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.consulkv.consensus.storage.LogSegment;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Observes syncs with the flight recorder of the JDK, which starts too slowly for a unit test.
@ProcessTier
class SegmentDirectoryTest {
  @TempDir Path directory;

  /// Ratis syncs the header of a new segment, and then its first entries.
  @Test
  void syncsTheDirectoryOfEachSegmentOnceBeforeItsFirstEntries() throws IOException {
    Path events = directory.resolve("events.jfr");
    try (var server = new RestartableLog(directory);
        var recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      server.open();
      while (server.segments().size() < 3) {
        server.commit("x".repeat(1 << 20));
      }
      recording.stop();
      recording.dump(events);

      List<Path> synced = syncedByTheWriter(events);
      Path current = server.current();
      for (Path file : server.segments()) {
        Path open = current.resolve("log_inprogress_" + LogSegment.of(file).orElseThrow().start());
        List<Path> afterHeader = synced.subList(synced.indexOf(open) + 1, synced.size());
        assertThat(afterHeader.subList(0, afterHeader.indexOf(open))).contains(current);
      }
      assertThat(synced).contains(current.getParent(), server.config().directory());
      assertThat(synced.stream().filter(current::equals).count()).isLessThan(6);
    }
  }

  private List<Path> syncedByTheWriter(Path events) throws IOException {
    return RecordingFile.readAllEvents(events).stream()
        .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
        .filter(event -> event.getThread().getJavaName().contains("SegmentedRaftLogWorker"))
        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
        .map(event -> Path.of(Objects.requireNonNullElse(event.getString("path"), "")))
        .filter(file -> file.startsWith(directory))
        .toList();
  }
}
