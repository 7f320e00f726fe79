package org.consulkv.state.configentry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.consulkv.state.codec.MessageReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ConfigEntryCodecTest {
  /// If a value were encoded again for each map around it, this would not end.
  @Test
  @Timeout(20)
  void encodesDeeplyNestedTextOnce() throws Exception {
    ConfigValue value = new ConfigValue.Text("漢".repeat(5_000));
    for (int depth = 0; depth < 24; depth++) {
      value = new ConfigValue.Fields(Map.of("字", value));
    }
    var entry = new ConfigEntry("proxy-defaults", "global", (ConfigValue.Fields) value, 1, 2);

    byte[] encoded = ConfigEntryCodec.CONFIG_ENTRY.encode(entry);

    assertThat(ConfigEntryCodec.CONFIG_ENTRY.decode(encoded)).isEqualTo(entry);
  }

  @Test
  void keepsValuesOfEveryTypeAlsoAfterNestedOnes() throws IOException {
    ConfigValue inner =
        ConfigValue.Fields.NONE
            .with("a", new ConfigValue.Items(List.of(new ConfigValue.Numeric(1.5))))
            .with("b", new ConfigValue.Flag(true));
    ConfigValue value =
        new ConfigValue.Items(
            List.of(
                inner,
                new ConfigValue.Items(List.of()),
                new ConfigValue.Flag(false),
                new ConfigValue.Numeric(0),
                new ConfigValue.Text("")));

    assertThat(ConfigEntryCodec.readConfigValue(new MessageReader(value.encoded())))
        .isEqualTo(value);
  }
}
