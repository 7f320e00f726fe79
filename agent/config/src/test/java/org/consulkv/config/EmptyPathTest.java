package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.consulkv.config.source.ConfigException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Java takes an empty path, as from an unset variable, for the working directory.
class EmptyPathTest {
  @ParameterizedTest
  @ValueSource(strings = {"config-dir", "config-file"})
  void doesNotLoadTheWorkingDirectory(String flag) {
    assertThatThrownBy(() ->
            ConfigLoader.check(ConfigFlags.input(List.of(new ConfigInput.FlagValue(flag, "")))))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("is empty");
  }
}
