package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.UnknownHostException;
import org.consulkv.gossip.swim.Address;
import org.junit.jupiter.api.Test;

class JoinAddressTest {
  @Test
  void parsesHostsWithAndWithoutAPort() {
    assertThat(JoinAddress.parse("a.example", 8301)).isEqualTo(new JoinAddress("a.example", 8301));
    assertThat(JoinAddress.parse("a.example:1", 8301)).isEqualTo(new JoinAddress("a.example", 1));
    assertThat(JoinAddress.parse("10.0.0.1:1", 8301)).isEqualTo(new JoinAddress("10.0.0.1", 1));
    assertThat(JoinAddress.parse("fd00::1", 8301)).isEqualTo(new JoinAddress("fd00::1", 8301));
    assertThat(JoinAddress.parse("[fd00::1]:1", 8301)).isEqualTo(new JoinAddress("fd00::1", 1));
    assertThat(JoinAddress.parse("[fd00::1]", 8301)).isEqualTo(new JoinAddress("fd00::1", 8301));
  }

  @Test
  void rejectsInvalidPorts() {
    for (String text : new String[] {"a:0", "a:70000", "a:x", "[fd00::1]:-1"}) {
      assertThatThrownBy(() -> JoinAddress.parse(text, 8301))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("address " + text + ": invalid port; expected a number from 1 to 65535");
    }
  }

  @Test
  void resolvesTheHost() throws UnknownHostException {
    assertThat(JoinAddress.parse("127.0.0.1", 8301).resolve())
        .containsExactly(Address.of("127.0.0.1", 8301));
  }
}
