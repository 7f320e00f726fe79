package org.consulkv.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks logs of several segments, whose files a crash or an operator has changed.
class LogGapsTest {
  private static final long ALL_SYNCED = Long.MAX_VALUE;

  @TempDir Path directory;
  private LogFiles log;

  /// Three segments, with the entries 0 to 2, 3 to 5, and 6 to 8.
  @BeforeEach
  void write() throws IOException {
    write("log_0-2", 0, 2);
    write("log_3-5", 3, 5);
    write("log_inprogress_6", 6, 8);
    log = new LogFiles(directory);
  }

  @Test
  void aGapAfterTheSnapshotIsDamage() throws IOException {
    Files.delete(directory.resolve("log_3-5"));

    assertThatThrownBy(() -> log.check(4, ALL_SYNCED)).hasMessageContaining("lacks the entries");
    assertThat(directory.resolve("log_0-2")).exists();
  }

  @Test
  void completesAPurgeThatLeftAGapBeforeTheSnapshot() throws IOException {
    Files.delete(directory.resolve("log_3-5"));

    LogFiles.Range range = log.check(5, ALL_SYNCED);

    assertThat(range).isEqualTo(new LogFiles.Range(6, 8, 1, 4, Optional.empty()));
    assertThat(directory.resolve("log_0-2")).doesNotExist();
  }

  @Test
  void overlappingSegmentsAreDamageEvenBeforeTheSnapshot() throws IOException {
    write("log_2-4", 2, 4);

    assertThatThrownBy(() -> log.check(8, ALL_SYNCED)).isInstanceOf(DamagedLogException.class);
  }

  @Test
  void aFinishedSegmentThatLacksWholeEntriesIsDamage() throws IOException {
    Files.delete(directory.resolve("log_inprogress_6"));
    write("log_3-5", 3, 4);

    assertThatThrownBy(() -> log.check(-1, ALL_SYNCED)).hasMessageContaining("it is truncated");
  }

  @Test
  void truncationReopensAFinishedSegment() throws IOException {
    log.truncateAfter(4);

    assertThat(directory.resolve("log_inprogress_3")).exists();
    assertThat(log.check(-1, ALL_SYNCED))
        .isEqualTo(new LogFiles.Range(0, 4, 1, 4, Optional.empty()));
  }

  @Test
  void findsTheLastEntryBeforeAnEmptySegment() throws IOException {
    write("log_inprogress_6", 6, 5);

    assertThat(log.last()).contains(TermIndex.valueOf(1, 5));
  }

  private void write(String name, long first, long last) throws IOException {
    try (var out =
        new SegmentedRaftLogOutputStream(
            directory.resolve(name).toFile(), false, 4096, 4096, ByteBuffer.allocateDirect(4096))) {
      for (long index = first; index <= last; index++) {
        out.write(LogEntryProto.newBuilder().setTerm(1).setIndex(index).build());
      }
    }
  }
}
