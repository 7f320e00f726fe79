package org.consulkv.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@IntegrationTier
class LogFilesTest {
  @TempDir Path directory;

  private RestartableLog server;
  private Path segment;

  @BeforeEach
  void writeTenEntriesAndStop() throws IOException {
    server = new RestartableLog(directory).open();
    for (int i = 0; i < 10; i++) {
      server.commit("command" + i);
    }
    server.close();
    segment = server.segments().getLast();
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void truncatesAnUnfinishedLastEntry() throws IOException {
    truncate(end() - 3);
    server.open();
    assertThat(server.stateMachine().commands()).hasSize(9);
    assertThat(server.commit("next")).isEqualTo(10);
    server.reopen();
    assertThat(server.stateMachine().commands()).hasSize(10).endsWith("next");
  }

  @Test
  void truncatesALastEntryOfWhichBlocksAreMissing() throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int start = startOf("command9");
    Arrays.fill(bytes, start, start + 4, (byte) 0); // the following blocks were written
    Files.write(segment, bytes);
    server.open();
    assertThat(server.stateMachine().commands()).hasSize(9);
  }

  @Test
  void truncatesALastEntryWhoseLengthIsMissing() throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    long last = LogSegment.of(segment).orElseThrow().scan(9).intactBytes();
    Arrays.fill(bytes, (int) last, (int) last + 10, (byte) 0);
    Files.write(segment, bytes);
    server.open();
    assertThat(server.stateMachine().commands()).hasSize(9);
  }

  @Test
  void startsAfterTheFileWasTruncatedAnywhereInTheLastEntries() throws IOException {
    byte[] whole = Files.readAllBytes(segment);
    long end = end();
    for (long length = end - 1; length > end - 60; length--) {
      Files.write(segment, whole);
      truncate(length);
      LogFiles.Range range = new LogFiles(server.current()).check(-1, Long.MAX_VALUE);
      assertThat(range.first()).isZero();
      assertThat(range.last()).isBetween(8L, 10L);
      assertThat(range.torn().map(LogFiles.TornEnd::intactBytes).orElse(0L))
          .isLessThanOrEqualTo(length);
    }
  }

  @Test
  void refusesToStartWithADamagedEntryInTheMiddle() throws IOException {
    flip(startOf("command4"));
    assertRefusesToStart(segment);
  }

  @Test
  void detectsAnyDamagedByteInTheMiddle() throws IOException {
    byte[] whole = Files.readAllBytes(segment);
    for (int at = startOf("command2"); at < startOf("command5"); at++) {
      for (int mask : new int[] {0x01, 0x40, 0x80}) { // 0x80 makes a length reach beyond the file
        byte[] bytes = whole.clone();
        bytes[at] ^= (byte) mask;
        Files.write(segment, bytes);
        assertThatThrownBy(() -> new LogFiles(server.current()).check(-1, Long.MAX_VALUE))
            .as("byte %d", at)
            .isInstanceOf(DamagedLogException.class);
      }
    }
  }

  @Test
  void refusesToStartWithADamagedHeader() throws IOException {
    flip(2);
    assertRefusesToStart(segment);
  }

  @Test
  void refusesToStartWithATruncatedFinishedSegment() throws IOException {
    server.open(); // the next term starts a new segment
    server.commit("next");
    server.close();
    Path finished =
        server.segments().stream()
            .filter(file -> file.toString().endsWith("-10"))
            .findAny()
            .orElseThrow();
    segment = finished;
    truncate(Files.size(finished) - 1);
    assertRefusesToStart(finished);
  }

  @Test
  void refusesToStartWithAMissingSegment() throws IOException {
    server.open();
    server.commit("next");
    server.close();
    List<Path> segments = server.segments();
    Files.delete(
        segments.stream().filter(file -> file.toString().endsWith("-10")).findAny().orElseThrow());
    assertThatThrownBy(server::open)
        .isInstanceOf(DamagedLogException.class)
        .hasMessageContaining("lacks the entries 1 to 11");
  }

  @Test
  void refusesToStartWithoutAnySegment() throws IOException {
    Files.delete(segment);
    assertThatThrownBy(server::open).isInstanceOf(DamagedLogException.class);
  }

  private void assertRefusesToStart(Path file) {
    assertThatThrownBy(server::open)
        .isInstanceOf(DamagedLogException.class)
        .hasMessageContaining(file.toString())
        .hasMessageContaining("from a backup")
        .hasMessageContaining("move the data directory away");
  }

  /// End of the last entry: zeros fill the rest of the file.
  private long end() throws IOException {
    return LogSegment.of(segment).orElseThrow().scan(Long.MAX_VALUE).intactBytes();
  }

  private int startOf(String command) throws IOException {
    String text = Files.readString(segment, java.nio.charset.StandardCharsets.ISO_8859_1);
    int at = text.indexOf(command);
    assertThat(at).isPositive();
    return at;
  }

  private void truncate(long length) throws IOException {
    try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      channel.truncate(length);
    }
  }

  private void flip(int position) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    bytes[position] ^= 0x40;
    Files.write(segment, bytes);
  }
}
