package org.consulkv.environment.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MirroredFileTest {
  private static final String TEXT = "c1 x\n";
  private static final String PEM = "-----BEGIN A-----\nabc\n-----END A-----\n";

  @TempDir Path folder;
  private final List<Runnable> messages = new ArrayList<>();

  @BeforeEach
  void write() throws IOException {
    mirrored().write(TEXT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"file", "file.copy"})
  void repairsAndReportsEveryFlippedBitAndTruncation(String name) throws IOException {
    Path path = folder.resolve(name);
    byte[] whole = Files.readAllBytes(path);
    List<byte[]> damaged = new ArrayList<>();
    damaged.add(new byte[whole.length]);
    for (int at = 0; at < whole.length; at++) {
      damaged.add(Arrays.copyOf(whole, at));
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        byte[] flipped = whole.clone();
        flipped[at] = (byte) (flipped[at] ^ (1 << bit));
        damaged.add(flipped);
      }
    }
    for (byte[] bytes : damaged) {
      Files.write(path, bytes);
      assertThat(mirrored().read(text -> text)).contains(TEXT);
      assertThat(path).hasBinaryContent(whole);
    }
    assertThat(messages).hasSameSizeAs(damaged);
  }

  @Test
  void acceptsAndThenProtectsAChangeByAnotherProgram() throws IOException {
    assertThat(readAfter("c1\n")).isEqualTo("c1\n");
    assertThat(readAfter("c3\n")).isEqualTo("c1\n");
  }

  @Test
  void deletesTheCopyOfADeletedFile() throws IOException {
    Files.delete(file());
    assertThat(mirrored().read(text -> text)).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void restoresATruncatedCertificateButNotARemovedOne() throws IOException {
    for (String rest : List.of(PEM, PEM.strip())) {
      mirrored().write(PEM + PEM);
      assertThat(readAfter(PEM + "-----BEGIN A-----\nabc\n")).isEqualTo(PEM + PEM);
      assertThat(readAfter(rest)).isEqualTo(rest);
    }
  }

  @Test
  void needsTheCopyIfTheFileCanBeNeitherReadNorReplaced() throws IOException {
    Files.delete(file());
    Files.createDirectory(file());
    assertThat(mirrored().read(text -> text)).contains(TEXT);
    Files.writeString(folder.resolve("file.copy"), "damaged");
    assertThatThrownBy(mirrored()::repair).isInstanceOf(IOException.class);
  }

  private String readAfter(String change) throws IOException {
    Files.writeString(file(), change);
    return mirrored().read(text -> text).orElseThrow();
  }

  private Path file() {
    return folder.resolve("file");
  }

  private MirroredFile mirrored() {
    return MirroredFile.of(file()).loggingOn(messages::add);
  }
}
