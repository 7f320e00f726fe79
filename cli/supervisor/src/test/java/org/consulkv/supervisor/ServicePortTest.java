package org.consulkv.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class ServicePortTest {
  private static final String LOOPBACK = "127.0.0.1";

  /// Reserved for documentation, so no machine has it.
  private static final String FOREIGN = "203.0.113.9";

  @Test
  void acceptsALoopbackAddressOnlyForAnAgentOnThisMachine() throws IOException {
    try (var program = new ServerSocket(0, 5, InetAddress.ofLiteral(LOOPBACK))) {
      var port = new ServicePort(LOOPBACK, program.getLocalPort());
      assertThat(port.addressProblem(LOOPBACK, LOOPBACK)).isEmpty();
      assertThat(port.addressProblem(LOOPBACK, FOREIGN).orElseThrow()).contains("loopback");
    }
  }

  @Test
  void isOpenOnlyAtTheAddressOfTheInstance() throws IOException {
    try (var program = new ServerSocket(0, 5, InetAddress.ofLiteral(LOOPBACK))) {
      assertThat(new ServicePort(LOOPBACK, program.getLocalPort()).isOpen()).isTrue();
      assertThat(new ServicePort("", program.getLocalPort()).isOpen()).isTrue();
      assertThat(new ServicePort("127.0.0.2", program.getLocalPort()).isOpen()).isFalse();
    }
  }

  @Test
  void reportsTheAddressOfALoadBalancer() {
    assertThat(new ServicePort("", 80).addressProblem(FOREIGN, FOREIGN).orElseThrow())
        .contains("load balancer");
  }

  @Test
  void reportsAnAddressAtWhichTheProgramDoesNotListen() throws IOException {
    try (var program = new ServerSocket(0, 5, InetAddress.ofLiteral(LOOPBACK))) {
      var port = new ServicePort("127.0.0.2", program.getLocalPort());
      assertThat(port.addressProblem("127.0.0.2", LOOPBACK).orElseThrow())
          .contains("cannot connect");
    }
  }
}
