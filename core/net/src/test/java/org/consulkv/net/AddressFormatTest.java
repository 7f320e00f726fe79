package org.consulkv.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressFormatTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1,10.0.0.1",
    "2001:db8:0:0:0:0:0:5,2001:db8::5",
    "2001:0DB8:0:0:1:0:0:1,2001:db8::1:0:0:1",
    "2001:db8:0:0:1:0:0:0,2001:db8:0:0:1::",
    "2001:db8:0:1:1:1:1:1,2001:db8:0:1:1:1:1:1",
    "0:0:0:0:0:0:0:0,::",
    "0:0:0:0:0:0:0:1,::1",
    "1:0:0:0:0:0:0:0,1::",
    "::ffff:10.0.0.1,10.0.0.1",
  })
  void formatsAnAddressInItsCanonicalForm(String literal, String text) {
    assertThat(AddressFormat.ip(InetAddress.ofLiteral(literal))).isEqualTo(text);
  }

  @Test
  void formatsEveryAddressSoThatItParsesToTheSameOne() throws UnknownHostException {
    Random random = new Random(5952);
    for (int run = 0; run < 10_000; run++) {
      byte[] bytes = new byte[16];
      for (int group = 0; group < 8; group++) {
        bytes[2 * group + 1] = (byte) (random.nextBoolean() ? 0 : random.nextInt(256));
      }
      InetAddress address = InetAddress.getByAddress(bytes);
      assertThat(InetAddress.ofLiteral(AddressFormat.ip(address))).isEqualTo(address);
    }
  }

  @Test
  void putsHostsWithColonsInBrackets() {
    assertThat(AddressFormat.hostPort(new InetSocketAddress("2001:db8:0::1", 83)))
        .isEqualTo("[2001:db8::1]:83");
    assertThat(AddressFormat.hostPort(new InetSocketAddress("10.0.0.1", 83)))
        .isEqualTo("10.0.0.1:83");
    assertThat(AddressFormat.hostPort(InetSocketAddress.createUnresolved("web", 83)))
        .isEqualTo("web:83");
  }
}
