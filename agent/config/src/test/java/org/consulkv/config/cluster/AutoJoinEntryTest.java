package org.consulkv.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.consulkv.config.ConfigFiles;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.source.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutoJoinEntryTest {
  @TempDir Path folder;

  @Test
  void parsesPlainAndQuotedValues() {
    assertThat(AutoJoinEntry.parse(" a=x=y provider=k8s  b=\"c \\\"d\\\" \\\\\" e= "))
        .contains(new AutoJoinEntry("k8s", Map.of("a", "x=y", "b", "c \"d\" \\", "e", "")));
    assertThat(AutoJoinEntry.parse("exec=discover addrs provider=gce"))
        .contains(new AutoJoinEntry("exec", Map.of("exec", "discover addrs provider=gce")));
    assertThat(AutoJoinEntry.parse("provider.example:8301")).isEmpty();
  }

  @Test
  void warnsOfUnknownKeysAndShowsNoValue() {
    LoadedConfig loaded = load("provider=aws tag_key=a tag_valeu=s3cret");
    assertThat(loaded.warnings())
        .containsExactly("retry_join: provider=aws ignores the unknown key tag_valeu");
    assertThat(loaded.config().join().lan().discoveries()).hasSize(1);
    assertThat(loaded.config().toString()).doesNotContain("s3cret");
  }

  @ParameterizedTest
  @CsvSource({
    "provider=aws secret_access_key=a hidden, at character 34",
    "provider=aws tag_value=hidden, requires tag_key",
    "provider=aws tag_key=a secret_access_key=hidden, requires both",
    "provider=aws tag_key=a addr_type=hidden, for addr_type",
    "provider=aws tag_key=a tag_key=hidden, set twice",
    "provider=k8s host_network=hidden, for host_network",
    "provider=gce credentials_file=hidden, exec=COMMAND",
    "exec=, requires a command"
  })
  void refusesInvalidEntriesWithoutShowingValues(String entry, String message) {
    assertThatThrownBy(() -> load(entry))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("hidden");
  }

  private LoadedConfig load(String entry) {
    return new ConfigFiles(folder).load("x.hcl", "retry_join = [\"" + entry + "\"]");
  }
}
