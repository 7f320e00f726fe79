package org.consulkv.config.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.consulkv.config.ConfigFiles;
import org.consulkv.config.source.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectConfigTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ca_provider = "vault"              | connect.ca_provider
          ca_config = 1                      | connect.ca_config
          ca_encryption_keys = ["c2hvcnQ="]  | connect.ca_encryption_keys
          """)
  void refusesSettingsThatWouldHaveNoEffect(String setting, String message) {
    assertThatThrownBy(() -> new ConfigFiles(folder).check("x.hcl", "connect { " + setting + " }"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void needsAnExtensionOnlyIfItIsEnabledExplicitly() {
    var files = new ConfigFiles(folder);

    assertThat(files.check("x.hcl", "connect { enabled = true }").extensionKeys())
        .containsExactly("connect");
    assertThat(files.check("x.hcl", "connect { enabled = false }").extensionKeys()).isEmpty();
    assertThat(files.check("x.hcl", "").extensionKeys()).isEmpty();
  }
}
