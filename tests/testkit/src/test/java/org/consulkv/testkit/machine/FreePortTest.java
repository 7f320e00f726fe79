package org.consulkv.testkit.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class FreePortTest {
  @Test
  @EnabledOnOs(OS.LINUX) // other systems have only one loopback address
  void aListenerOnAnotherAddressOfTheMachineTakesItsPort() throws IOException {
    int port = FreePort.next();
    assertThat(FreePort.isUnused(port)).isTrue();

    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.2"))) {
      assertThat(FreePort.isUnused(port)).isFalse();
    }
  }
}
