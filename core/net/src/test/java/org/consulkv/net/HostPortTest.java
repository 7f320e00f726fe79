package org.consulkv.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class HostPortTest {
  @Test
  void parsesHostAndPort() {
    assertThat(HostPort.parse("a.example:80")).isEqualTo(new HostPort("a.example", 80));
    assertThat(HostPort.parse("[fd00::1]:80")).isEqualTo(new HostPort("fd00::1", 80));
    assertThat(HostPort.parse(":80")).isEqualTo(new HostPort("", 80));
  }

  @Test
  void formatsWhatItParses() {
    for (String text : new String[] {"a.example:80", "[fd00::1]:80", ":80", "10.0.0.1:65535"}) {
      assertThat(HostPort.parse(text)).hasToString(text);
    }
  }

  @Test
  void usesTheDefaultOnlyForAMissingPort() {
    assertThat(HostPort.parse("a.example", 53)).isEqualTo(new HostPort("a.example", 53));
    assertThat(HostPort.parse("", 53)).isEqualTo(new HostPort("", 53));
    assertThat(HostPort.parse("fd00::1", 53)).isEqualTo(new HostPort("fd00::1", 53));
    assertThat(HostPort.parse("[fd00::1]", 53)).isEqualTo(new HostPort("fd00::1", 53));
    assertThat(HostPort.parse("a.example:1", 53)).isEqualTo(new HostPort("a.example", 1));
    assertThat(HostPort.parse("[fd00::1]:1", 53)).isEqualTo(new HostPort("fd00::1", 1));
  }

  @Test
  void refusesInvalidPorts() {
    for (String port : new String[] {"", "x", "-1", "65536", "99999999999"}) {
      for (String host : new String[] {"a.example:", "[fd00::1]:"}) {
        assertThatThrownBy(() -> HostPort.parse(host + port))
            .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> HostPort.parse(host + port, 53))
            .isInstanceOf(IllegalArgumentException.class);
      }
    }
  }

  @Test
  void refusesAnAddressWithoutAPort() {
    for (String text :
        new String[] {"", "a.example", "fd00::1", "[fd00::1]", "[fd00::1", "[::1]x:1"}) {
      assertThatThrownBy(() -> HostPort.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
