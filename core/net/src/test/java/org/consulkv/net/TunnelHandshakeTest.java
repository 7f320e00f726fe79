package org.consulkv.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TunnelHandshakeTest {
  private static final HexFormat HEX = HexFormat.of();

  private static TunnelHandshake socks(String userInfo, String target) {
    var proxy = new HttpProxy(HttpProxy.Protocol.SOCKS5, new HostPort("p", 1080), userInfo);
    return new TunnelHandshake(proxy, HostPort.parse(target));
  }

  /// Passes bytes from the proxy, and returns those for it.
  private static String exchange(TunnelHandshake handshake, String received) throws IOException {
    StringBuilder sent = new StringBuilder();
    for (byte next : HEX.parseHex(received)) {
      assertThat(handshake.isComplete()).isFalse();
      sent.append(HEX.formatHex(handshake.receive(next)));
    }
    return sent.toString();
  }

  @ParameterizedTest
  @CsvSource({
    "ab:443, 0302616201bb",
    "10.0.0.1:80, 010a0000010050",
    "[::1]:80, 04000000000000000000000000000000010050"
  })
  void sendsAndReceivesEachKindOfAddress(String target, String encoded) throws IOException {
    TunnelHandshake handshake = socks("", target);
    assertThat(HEX.formatHex(handshake.request())).isEqualTo("050100");
    assertThat(exchange(handshake, "0500")).isEqualTo("050100" + encoded);
    assertThat(exchange(handshake, "050000" + encoded)).isEmpty();
    assertThat(handshake.isComplete()).isTrue();
  }

  @Test
  void logsInWithTheDecodedPassword() throws IOException {
    TunnelHandshake handshake = socks("a:b%40", "c:1");
    assertThat(HEX.formatHex(handshake.request())).isEqualTo("05020002");
    assertThat(exchange(handshake, "0502")).isEqualTo("010161026240");
    assertThat(exchange(handshake, "0100")).isEqualTo("0501000301630001");
  }

  @ParameterizedTest
  @CsvSource({
    "4854, does not speak SOCKS",
    "05ff, authentication",
    "05020101, password",
    "05000505, error 5",
    "05000500000900, malformed"
  })
  void reportsARefusal(String received, String reason) {
    assertThatThrownBy(() -> exchange(socks("a:b", "c:1"), received)).hasMessageContaining(reason);
  }
}
