package org.consulkv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.command.Progress.Unit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ProgressTest {
  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();

  @Test
  void describesAStep() {
    Duration elapsed = Duration.ofMillis(12_500);

    assertThat(Progress.text("Uploading", Unit.BYTES, 120 << 20, 400 << 20, elapsed))
        .isEqualTo("Uploading: 120 of 400 MB (30 %), 12s");
    assertThat(Progress.text("Verifying", Unit.BYTES, 100 << 10, 400 << 10, elapsed))
        .isEqualTo("Verifying: 100 of 400 kB (25 %), 12s");
    assertThat(Progress.text("Exporting", Unit.KEYS, 7, Progress.UNKNOWN, elapsed))
        .isEqualTo("Exporting: 7 keys, 12s");
    assertThat(Progress.text("Restoring", Unit.NONE, 0, Progress.UNKNOWN, elapsed))
        .isEqualTo("Restoring: 12s");
  }

  @Test
  void showsNothingWithoutATerminalOrForShortWork() {
    for (Terminal terminal : List.of(terminal(null), terminal(Duration.ofDays(1)))) {
      try (Progress progress = terminal.progress()) {
        progress.step("Importing", Unit.KEYS, 1);
        progress.add(1);
      }
    }

    assertThat(screen.size()).isZero();
  }

  @Test
  void staysBelowOtherOutputAndLeavesNoTrace() {
    Terminal terminal = terminal(Duration.ZERO);
    try (Progress progress = terminal.progress()) {
      progress.step("Importing", Unit.KEYS, 2);
      terminal.print("a");
      terminal.error("b");
      assertThat(visibleLines()).hasSize(3).last().asString().startsWith("Importing: 0 of 2 keys");
    }

    assertThat(visibleLines()).containsExactly("a", "b", "");
  }

  @Test
  void beginsTheNextStepWhenAllBytesAreRead() throws IOException {
    try (Progress progress = terminal(Duration.ZERO).progress()) {
      InputStream in = progress.reading("Uploading", new ByteArrayInputStream(new byte[9]), 9);
      progress.then("Restoring");
      assertThat(in.readAllBytes()).hasSize(9);

      assertThat(visibleLines().getLast()).matches("Restoring: \\d+s");
    }
  }

  private Terminal terminal(@Nullable Duration delay) {
    return new Terminal(Map.of(), InputStream.nullInputStream(), screen, screen, delay);
  }

  /// After a carriage return, text overwrites the start of its line.
  private List<String> visibleLines() {
    List<String> lines = new ArrayList<>();
    for (String written : screen.toString(UTF_8).split("\n", -1)) {
      var line = new StringBuilder();
      for (String piece : written.split("\r", -1)) {
        line.replace(0, piece.length(), piece);
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }
}
