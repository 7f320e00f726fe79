package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutoReloadTest {
  @TempDir Path folder;

  private final VirtualTime time = new VirtualTime();
  private int reloads;

  private AutoReload start(boolean enabled) throws IOException {
    write("cert.pem", "1");
    write("key.pem", "1");
    write(
        "a.hcl",
        """
        data_dir = "%1$s/data" auto_reload_config = %2$s cert_file = "%1$s/cert.pem" key_file = "%1$s/key.pem"
        watches = [{ type = "nodes" args = ["true"] token_file = "%1$s/token" }]
        """
            .formatted(folder, enabled));
    LoadedConfig loaded =
        ConfigLoader.check(ConfigInput.ofFiles(List.of(folder), Optional.empty()));
    var auto = new AutoReload(loaded, time, Runnable::run);
    auto.start(
        loaded::config,
        () -> {
          reloads++;
          throw new AgentException("invalid");
        });
    return auto;
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(folder.resolve(name), text);
  }

  private int reloadsAfter(int intervals) {
    time.advance(AutoReload.INTERVAL.multipliedBy(intervals));
    return reloads;
  }

  @ParameterizedTest
  @CsvSource({"a.hcl, 1", "new.json, 1", "cert.pem, 1", "key.pem, 1", "token, 1", "agent.log, 0"})
  void reloadsOnceForEachChangeEvenIfThatFails(String file, int expected) throws IOException {
    try (var _ = start(true)) {
      assertThat(reloadsAfter(5)).isZero();
      write(file, "22");
      assertThat(reloadsAfter(5)).isEqualTo(expected);
      Files.delete(folder.resolve(file));
      assertThat(reloadsAfter(5)).isEqualTo(2 * expected);
    }
  }

  @Test
  void waitsUntilBothTheCertificateAndItsKeyAreWritten() throws IOException {
    try (var _ = start(true)) {
      write("cert.pem", "22");
      assertThat(reloadsAfter(1)).isZero();
      write("key.pem", "22");
      assertThat(reloadsAfter(1)).isZero();
      assertThat(reloadsAfter(1)).isOne();
    }
  }

  @Test
  void doesNothingWithoutTheKeyOrAfterTheStop() throws IOException {
    start(true).close();
    try (var _ = start(false)) {
      write("cert.pem", "22");
      assertThat(reloadsAfter(5)).isZero();
    }
  }
}
