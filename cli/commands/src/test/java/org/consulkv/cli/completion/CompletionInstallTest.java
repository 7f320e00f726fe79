package org.consulkv.cli.completion;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.cli.CliRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompletionInstallTest {
  @TempDir Path home;

  @Test
  void addsOneLineToExistingFilesAndRemovesIt() throws IOException {
    Path target = Files.writeString(home.resolve("dotfile"), "# café", ISO_8859_1);
    Path link = Files.createSymbolicLink(home.resolve(".zshrc"), target);
    CliRunner shell = new CliRunner().with("HOME", home.toString());

    assertThat(shell.run("completion", "install")).isZero();
    assertThat(shell.run("-autocomplete-install")).isZero();
    assertThat(shell.out()).startsWith("Nothing to change");
    assertThat(Files.readAllLines(target, ISO_8859_1))
        .hasSize(2)
        .last()
        .asString()
        .contains("consul completion zsh");
    assertThat(home.resolve(".bashrc")).doesNotExist();

    assertThat(shell.run("-autocomplete-uninstall")).isZero();
    assertThat(Files.readString(target, ISO_8859_1)).isEqualTo("# café\n");
    assertThat(link).isSymbolicLink();
  }

  @Test
  void keepsTheLinesAroundTheRemovedOne() throws IOException {
    Path file = Files.writeString(home.resolve(".bashrc"), "before\r\n");
    CliRunner shell = new CliRunner().with("HOME", home.toString());
    assertThat(shell.run("completion", "install")).isZero();
    Files.writeString(file, Files.readString(file) + "after");

    assertThat(shell.run("completion", "uninstall")).isZero();
    assertThat(Files.readString(file)).isEqualTo("before\r\nafter");
  }

  @Test
  void namesTheFileThatItCannotChange() throws IOException {
    Path directory = Files.createDirectory(home.resolve(".zshrc"));
    CliRunner shell = new CliRunner().with("HOME", home.toString());
    assertThat(shell.run("completion", "install")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Error changing " + directory + ": ");
  }

  @Test
  void failsWithoutAStartupFile() {
    CliRunner shell = new CliRunner().with("HOME", home.toString());
    assertThat(shell.run("completion", "install")).isEqualTo(1);
    assertThat(shell.err()).contains("neither .bashrc nor .zshrc");
  }
}
