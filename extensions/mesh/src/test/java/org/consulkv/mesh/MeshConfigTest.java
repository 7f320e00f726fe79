package org.consulkv.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.source.ConfigException;
import org.consulkv.state.configentry.ConfigEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MeshConfigTest {
  private static MeshConfig load(String settings) {
    return MeshConfig.of(
        ConfigLoader.check(
                new ConfigInput(true, List.of(), Optional.empty(), List.of(settings), List.of()))
            .config());
  }

  private static List<ConfigEntry> entries(String bootstrap) {
    return load("config_entries { " + bootstrap + " }").bootstrap();
  }

  @Test
  void refusesInvalidSettingsOfTheAuthority() {
    assertThatThrownBy(() -> load("connect { ca_config { leaf_cert_ttl = \"1s\" } }"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("leaf cert TTL");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bootstrap = [{ kind = \"proxy-defaults\" name = \"global\" config { a_b = 1 } }]",
        "bootstrap { kind = \"proxy-defaults\" name = \"global\" config { a_b = 1 } }",
        "bootstrap = [{ Kind = \"proxy-defaults\" Name = \"global\" Config = { a_b = 1.0 } }]",
      })
  void readsConfigurationEntries(String bootstrap) {
    ConfigEntry entry = entries(bootstrap).getFirst();
    assertThat(entry.kind()).isEqualTo("proxy-defaults");
    assertThat(entry.data().object("Config").number("a_b")).isEqualTo(1);
  }

  @Test
  void readsSeveralConfigurationEntriesOrNone() {
    assertThat(entries("bootstrap { kind = \"mesh\" } bootstrap { kind = \"mesh\" }")).hasSize(2);
    assertThat(entries("bootstrap = []")).isEmpty();
    assertThat(entries("")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "bootstrap = [{ kind = \"mesh\" }, 7] | config_entries.bootstrap[1] must be",
        "bootstrap = [{ name = \"x\" }] | config_entries.bootstrap[0]: Bad request",
        "bootstrap = [{ kind = \"proxy-defaults\" name = \"x\" }] | only \"global\" is supported",
      })
  void refusesInvalidConfigurationEntries(String bootstrap, String why) {
    assertThatThrownBy(() -> entries(bootstrap)).hasMessageContaining(why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          resolver | subsets { A_b {} } | Subset "A_b" is invalid
          resolver | redirect { service = "b" } failover "*" { service = "c" } | cannot both be set
          resolver | failover "*" { datacenters = [""] } | found empty datacenter
          splitter | splits = [{ weight = 50 }, { weight = 50 service = "a" }] | more than once
          router | routes match http { methods = ["get", "GET"] } | "GET" more than once
          router | routes match http header { name = "h" } | Header[0] should only contain one
          router | routes match http query_param { name="q" exact="a" regex="b" } | only contain one
          """)
  void refusesInvalidRoutingEntries(String kind, String fields, String message) {
    assertThatThrownBy(() ->
            load(
                "config_entries { bootstrap = [{ name = \"a\" kind = \"service-"
                    + kind
                    + "\" "
                    + fields
                    + " }] }"))
        .hasMessageContaining(message);
  }
}
