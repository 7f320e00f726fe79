package org.consulkv.config.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.consulkv.config.ConfigFiles;
import org.consulkv.config.address.InterfaceAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostTest {
  private static final String FIRST_IPV4 =
      "{{ GetAllInterfaces | include `flags` `up` | include `type` `ipv4` | limit 1 | attr"
          + " `address` }}";

  @TempDir Path folder;

  @Test
  void findsTheLoopbackAddressIfThereIsNoOther() {
    var loopback =
        new InterfaceAddress(
            "lo", InetAddress.ofLiteral("127.0.0.1"), 8, Set.of("up", "loopback"), false);
    assertThat(
            new Host("n", true, () -> List.of(loopback)).evaluateRequired("bind_addr", FIRST_IPV4))
        .containsExactly("127.0.0.1");
    assertThat(Host.thisMachine().evaluateRequired("bind_addr", FIRST_IPV4)).hasSize(1);
  }

  /// A template of a configuration renders an unset variable in one of these ways.
  @Test
  void skipsARecursorThatIsNullOrEmpty() {
    String json = "{\"recursors\": [null, \"\", \"10.9.9.9\"]}";
    assertThat(new ConfigFiles(folder).load("x.json", json).config().dns().recursors())
        .containsExactly("10.9.9.9:53");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bind_addr = \"%s\"",
        "client_addr = \"127.0.0.1 %s\"",
        "advertise_addr = \"%s\"",
        "advertise_addr_wan_ipv6 = \"%s\"",
        "serf_lan = \"%s\"",
        "addresses { http = \"%s\" }",
        "recursors = [\"%s\"]"
      })
  void aValidationChecksTemplatesWithoutNeedingTheirAddresses(String setting) {
    ConfigFiles files = new ConfigFiles(folder);
    assertThat(files.load("x.hcl", setting.formatted(FIRST_IPV4)).warnings()).isEmpty();
    assertThatThrownBy(() -> files.load("x.hcl", setting.formatted("{{ GetMoon }}")))
        .hasMessageContaining("unknown function");
  }
}
