package org.consulkv.telemetry.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.config.telemetry.LogConfig;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileTest {
  @TempDir Path folder;
  private final VirtualTime time = new VirtualTime();

  @Test
  void hasAFixedNameAlsoAfterARestart() throws IOException {
    for (String line : List.of("a\n", "b\n")) {
      try (LogFile file = open("agent.log", 0, 0)) {
        file.write(line);
      }
    }
    assertThat(files()).containsExactly(folder.resolve("agent.log"));
    assertThat(files().getFirst()).hasContent("a\nb\n");
  }

  @Test
  void getsTheTimeInItsNameWhenItIsRotated() throws IOException {
    Files.writeString(folder.resolve("agent.log"), "old\n");
    try (LogFile file = open("agent.log", 5, 0)) {
      file.write("new\n");
    }
    assertThat(files().getFirst()).hasContent("old\n").asString().matches(".*/agent-\\d+\\.log");
    assertThat(folder.resolve("agent.log")).hasContent("new\n");
  }

  @Test
  void hasADefaultNameInADirectory() throws IOException {
    open("sub/", 0, 0).close();
    try (Stream<Path> all = Files.list(folder.resolve("sub"))) {
      assertThat(all).singleElement().asString().matches(".*/consul\\.log");
    }
  }

  @Test
  void rotatesBySize() throws IOException {
    try (LogFile file = open("a.log", 5, 0)) {
      file.write("123\n");
      file.write("456\n");
      file.write("longer than five\n");
    }
    assertThat(files()).hasSize(3);
    assertThat(files().get(1)).hasContent("456\n");
  }

  @Test
  void rotatesByAge() throws IOException {
    try (LogFile file = open("a.log", 0, 0)) {
      file.write("1\n");
      time.advance(Duration.ofHours(25));
      file.write("2\n");
    }
    assertThat(files()).hasSize(2);
  }

  @Test
  void rotatesByElapsedTimeWhateverTheWallClockDoes() throws IOException {
    try (LogFile file = open("a.log", 0, 0)) {
      time.moveWallClock(Duration.ofDays(30));
      file.write("1\n");
      assertThat(files()).hasSize(1);
      time.moveWallClock(Duration.ofDays(-60));
      time.advance(Duration.ofHours(25));
      file.write("2\n");
    }
    assertThat(files()).hasSize(2);
  }

  @Test
  void keepsTheNewestFileAfterAnEarlierProcessHadItsClockAhead() throws IOException {
    time.moveWallClock(Duration.ofDays(30));
    try (LogFile file = open("a.log", 1, 1)) {
      file.write("1\n");
      file.write("2\n");
    }
    time.moveWallClock(Duration.ofDays(-30));
    try (LogFile file = open("a.log", 1, 1)) {
      file.write("3\n");
    }
    assertThat(files()).hasSize(2).first().satisfies(it -> assertThat(it).hasContent("2\n"));
  }

  @Test
  void repeatsAFailedRotationAtTheNextWrite() throws IOException {
    Path directory = folder.resolve("sub");
    try (LogFile file = open("sub/", 0, 0)) {
      file.write("1\n");
      time.advance(Duration.ofHours(25));
      Path moved = Files.move(directory, folder.resolve("moved"));
      assertThatThrownBy(() -> file.write("2\n")).isInstanceOf(IOException.class);
      Files.move(moved, directory);
      file.write("3\n");
    }
    try (Stream<Path> all = Files.list(directory)) {
      assertThat(all.sorted().toList())
          .hasSize(2)
          .last()
          .satisfies(it -> assertThat(it).hasContent("3\n"));
    }
  }

  @Test
  void deletesTheOldestFiles() throws IOException {
    try (LogFile file = open("a.log", 1, 2)) {
      for (int i = 0; i < 6; i++) {
        file.write(i + "\n");
      }
    }
    assertThat(files()).hasSize(3);
    assertThat(files().getLast()).hasContent("5\n");
  }

  @Test
  void keepsOnlyTheCurrentFile() throws IOException {
    try (LogFile file = open("a.log", 1, -1)) {
      file.write("1\n");
      file.write("2\n");
    }
    assertThat(files()).singleElement().satisfies(one -> assertThat(one).hasContent("2\n"));
  }

  private LogFile open(String name, long rotateBytes, int maxFiles) throws IOException {
    String path = folder.resolve(name) + (name.endsWith("/") ? "/" : "");
    return new LogFile(
        new LogConfig(
            LogLevel.INFO,
            false,
            path,
            rotateBytes,
            Duration.ofHours(24),
            maxFiles,
            false,
            "",
            Duration.ZERO),
        time);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
