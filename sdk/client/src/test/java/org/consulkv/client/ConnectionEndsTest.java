package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class ConnectionEndsTest {
  @Test
  void namesTheAddressFromWhichThisMachineCallsTheAgent() throws Exception {
    try (var agent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + agent.getLocalPort();
      assertThat(ConnectionEnds.header("http://" + address))
          .containsEntry("X-Consul-Connection", "127.0.0.1:0 " + address);
    }
  }
}
