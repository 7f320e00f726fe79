package org.consulkv.config.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class IpAddressesTest {
  @Test
  void findsAddressesInANetwork() {
    assertThat(contains("10.0.0.0/8", "10.255.0.1")).isTrue();
    assertThat(contains("10.0.0.0/8", "11.0.0.1")).isFalse();
    assertThat(contains("192.168.1.128/25", "192.168.1.127")).isFalse();
    assertThat(contains("0.0.0.0/0", "8.8.8.8")).isTrue();
    assertThat(contains("::1/128", "::1")).isTrue();
    assertThat(contains("fd00::/8", "10.0.0.1")).isFalse();
  }

  @Test
  void refusesInvalidNetworks() {
    for (String text : new String[] {"10.0.0.0/33", "10.0.0/8", "localhost/8", "10.0.0.0/x"}) {
      assertThatThrownBy(() -> contains(text, "10.0.0.1"))
          .isInstanceOf(AddressException.class)
          .hasMessageContaining("invalid CIDR address: " + text);
    }
  }

  private static boolean contains(String network, String address) {
    return IpAddresses.contains(network, IpAddresses.parse(address).orElseThrow());
  }
}
