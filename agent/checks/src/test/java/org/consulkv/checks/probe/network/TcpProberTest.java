package org.consulkv.checks.probe.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLServerSocket;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.SingleProbe;
import org.consulkv.checks.TestCertificate;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TcpProberTest {
  private final SingleProbe probes = new SingleProbe();

  @AfterEach
  void stop() {
    probes.close();
  }

  private CheckResult tcp(String target) {
    return probes.result(new CheckDefinitionBuilder().tcp(target).build());
  }

  private CheckResult udp(String target) {
    return probes.result(new CheckDefinitionBuilder().udp(target).build());
  }

  private static ServerSocket listener() throws IOException {
    return new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  }

  @Test
  void passesWhenItCanConnect() throws IOException {
    try (ServerSocket listener = listener()) {
      String target = "127.0.0.1:" + listener.getLocalPort();
      assertThat(tcp(target)).isEqualTo(CheckResult.passing("TCP connect " + target + ": Success"));
      assertThat(tcp("localhost:" + listener.getLocalPort()).status())
          .isEqualTo(CheckStatus.PASSING);
    }
  }

  @Test
  void isCriticalWhenTheConnectionIsRefused() throws IOException {
    ServerSocket listener = listener();
    listener.close();
    String target = "127.0.0.1:" + listener.getLocalPort();
    assertThat(tcp(target))
        .isEqualTo(CheckResult.critical("dial tcp " + target + ": connect: connection refused"));
  }

  @Test
  void isCriticalWhenThereIsNoPort() {
    assertThat(tcp("127.0.0.1"))
        .isEqualTo(CheckResult.critical("dial tcp: address 127.0.0.1: missing port in address"));
  }

  @Test
  @IntegrationTier
  void completesATlsHandshakeIfConfigured(@TempDir Path folder)
      throws IOException, GeneralSecurityException {
    try (SSLServerSocket listener =
        (SSLServerSocket)
            TestCertificate.context(folder)
                .getServerSocketFactory()
                .createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> accept(listener));
      CheckDefinition check =
          new CheckDefinitionBuilder()
              .tcp("localhost:" + listener.getLocalPort())
              .tcpUseTls(true)
              .build();
      assertThat(probes.result(check).output())
          .isEqualTo("x509: certificate signed by unknown authority");
      assertThat(
              probes.result(new CheckDefinitionBuilder(check).tlsSkipVerify(true).build()).status())
          .isEqualTo(CheckStatus.PASSING);
    }
  }

  private static void accept(SSLServerSocket listener) {
    while (!listener.isClosed()) {
      try (var socket = listener.accept()) {
        int _ = socket.getInputStream().read();
      } catch (IOException e) {
        // The probe does not trust the certificate, or has closed the connection.
      }
    }
  }

  @Test
  void passesWhenTheDatagramIsAnswered() throws IOException {
    try (DatagramSocket server = new DatagramSocket(loopback())) {
      Thread.ofVirtual().start(() -> answer(server));
      String target = "127.0.0.1:" + server.getLocalPort();
      assertThat(udp(target)).isEqualTo(CheckResult.passing("UDP connect " + target + ": Success"));
    }
  }

  private static void answer(DatagramSocket server) {
    DatagramPacket packet = new DatagramPacket(new byte[100], 100);
    try {
      server.receive(packet);
      server.send(packet);
    } catch (IOException e) {
      throw new IllegalStateException("no datagram", e);
    }
  }

  @Test
  void passesWithoutAnAnswer() throws IOException {
    try (DatagramSocket server = new DatagramSocket(loopback())) {
      String target = "127.0.0.1:" + server.getLocalPort();
      Prober prober = probes.prober(new CheckDefinitionBuilder().udp(target).build());
      CompletableFuture<CheckResult> result = new CompletableFuture<>();
      Prober.Running running = prober.start(result::complete);
      server.receive(new DatagramPacket(new byte[100], 100));
      assertThat(result).isNotDone();
      assertThat(prober.defaultTimeout()).isEqualTo(Duration.ofSeconds(5));
      CheckResult unsent = prober.timedOut(Duration.ofSeconds(5));
      assertThat(unsent.status()).isEqualTo(CheckStatus.CRITICAL);
      assertThat(running.timedOut(unsent).status()).isEqualTo(CheckStatus.PASSING);
      running.cancel();
    }
  }

  @Test
  void isCriticalWhenTheDatagramIsRefused() throws IOException {
    DatagramSocket server = new DatagramSocket(loopback());
    int port = server.getLocalPort();
    server.close();
    CheckResult result = udp("127.0.0.1:" + port);
    assertThat(result.status()).isEqualTo(CheckStatus.CRITICAL);
    assertThat(result.output()).contains("connection refused");
  }

  private static InetSocketAddress loopback() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }
}
