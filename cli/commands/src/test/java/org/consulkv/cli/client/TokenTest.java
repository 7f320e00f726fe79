package org.consulkv.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenTest {
  @Test
  void keepsTheLastSecretWhileItsFileIsReplaced(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("token"), "second\n");
    Token token = Token.inFile(file.toString(), "first");
    assertThat(token.secret()).isEqualTo("second");

    Files.delete(file);
    assertThat(token.secret()).isEqualTo("second");
    Files.writeString(file, "");
    assertThat(token.secret()).isEqualTo("second");
    Files.writeString(file, "third");
    assertThat(token.secret()).isEqualTo("third");
  }
}
