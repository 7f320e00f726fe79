package org.consulkv.cli.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.consulkv.cli.CliRunner;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsCaCreateTest {
  private final CliRunner shell = new CliRunner();
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"-1", "0", "365001", "9999999999", "9223372036854775807"})
  void refusesAnInvalidValidityAndWritesNothing(String days) {
    assertThat(create(days)).isEqualTo(1);
    assertThat(shell.err()).startsWith("-days must be between 1 and 365000, not " + days);
    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "365000"})
  void createsAnAuthorityWithItsKey(String days) {
    assertThat(create(days)).isZero();
    assertThat(folder)
        .isDirectoryContaining("glob:**/x-agent-ca.pem")
        .isDirectoryContaining("glob:**/x-agent-ca-key.pem");
  }

  private int create(String days) {
    return shell.run("tls", "ca", "create", "-domain=" + folder.resolve("x"), "-days=" + days);
  }
}
