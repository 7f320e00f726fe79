package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestartSettingsTest {
  private static final String OLD_KEY = "encrypt = \"" + "A".repeat(43) + "=\"";
  private static final String NEW_KEY = "encrypt = \"B" + "A".repeat(42) + "=\"";

  @Test
  void ignoresTheGossipKeyThatSecureModeSupplies() {
    assertThat(load(OLD_KEY, "").changedIn(load(NEW_KEY, ""))).isEmpty();
    assertThat(load("", OLD_KEY).changedIn(load("", NEW_KEY))).containsExactly("encrypt");
  }

  @Test
  void treatsARenamedKeyAsItsReplacement() {
    RestartSettings started = load("", "ui = true");
    assertThat(started.changedIn(load("", "ui_config { enabled = true }"))).isEmpty();
    assertThat(started.changedIn(load("", "ui = false"))).containsExactly("ui_config.enabled");
  }

  @Test
  void findsChangesWithinNamedBlocks() {
    assertThat(
            load("", "audit { sink \"main\" { path = \"a.json\" } }")
                .changedIn(load("", "audit { sink \"main\" { path = \"b.json\" } }")))
        .containsExactly("audit.sink");
  }

  private static RestartSettings load(String defaults, String hcl) {
    var input = new ConfigInput(true, List.of(), Optional.empty(), List.of(hcl), List.of());
    return ConfigLoader.load(input, defaults).restartSettings();
  }
}
