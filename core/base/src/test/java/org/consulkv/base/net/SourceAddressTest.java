package org.consulkv.base.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceAddressTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1,10.0.0.2,true",
    "fd00::1,fd00::2,true",
    "127.0.0.2,127.0.0.3,true",
    "0.0.0.0,10.0.0.2,false",
    "::,fd00::2,false",
    "10.0.0.1,fd00::2,false",
    "127.0.0.1,10.0.0.2,false"
  })
  void bindsOnlyAnAddressThatCanReachTheDestination(String bind, String to, boolean binds) {
    assertThat(SourceAddress.of(bind).toward(new InetSocketAddress(InetAddress.ofLiteral(to), 1)))
        .isEqualTo(binds ? new InetSocketAddress(InetAddress.ofLiteral(bind), 0) : null);
  }
}
