package org.consulkv.faults.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@FaultTier
class NetworkTest {
  /// Limit for expected packets, even on a slow machine; [#WHILE] is the time to wait for
  /// unexpected ones.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Duration WHILE = Duration.ofMillis(500);

  @SuppressWarnings("NullAway.Init") // set before each test
  private Network network;

  @SuppressWarnings("NullAway.Init") // set before each test
  private Machine one;

  @SuppressWarnings("NullAway.Init") // set before each test
  private Machine two;

  @BeforeEach
  void createNetwork() {
    network = Network.of(2);
    one = network.machines().get(0);
    two = network.machines().get(1);
  }

  @AfterEach
  void close() {
    if (network != null) {
      network.close();
    }
  }

  @Test
  void deliversPacketsBetweenHosts() throws IOException {
    assertThat(answers(one, two, 3)).isEqualTo(3);
    assertThat(answers(two, one, 3)).isEqualTo(3);
  }

  @Test
  void cutsOneDirectionAndHealsIt() throws IOException {
    network.link(one, two, Link.CUT);
    assertThat(answers(one, two, 1, WHILE)).as("the question is lost").isZero();
    assertThat(answers(two, one, 1, WHILE)).as("the answer is lost").isZero();
    assertThat(arrives(two, one, TIMEOUT)).isTrue();
    assertThat(arrives(one, two, WHILE)).isFalse();
    network.heal();
    assertThat(answers(one, two, 1)).isEqualTo(1);
  }

  @Test
  void losesAndDelaysPackets() throws IOException {
    network.everywhere(Link.lossy(0.3));
    assertThat(answers(one, two, 100, Duration.ofSeconds(2))).isCloseTo(49, within(25));
    network.everywhere(Link.slow(Duration.ofMillis(60), Duration.ofMillis(1)));
    long start = System.nanoTime();
    assertThat(answers(one, two, 1)).isEqualTo(1);
    assertThat(System.nanoTime() - start).isGreaterThan(Duration.ofMillis(120).toNanos());
  }

  @Test
  void changesTheAddressesOfHosts() throws IOException {
    String before = two.address();
    network.changeAddresses();
    assertThat(two.address()).isNotEqualTo(before);
    assertThat(answers(one, two, 1)).isEqualTo(1);
  }

  /// Returns how many of `count` datagrams are answered.
  private static int answers(Machine from, Machine to, int count) throws IOException {
    return answers(from, to, count, TIMEOUT);
  }

  private static int answers(Machine from, Machine to, int count, Duration maxWait)
      throws IOException {
    try (DatagramSocket asking = socket(from, maxWait);
        DatagramSocket answering = socket(to, TIMEOUT)) {
      Thread.ofVirtual().start(() -> echo(answering));
      var question = new DatagramPacket(new byte[] {1}, 1, answering.getLocalSocketAddress());
      for (int i = 0; i < count; i++) {
        asking.send(question);
      }
      int answers = 0;
      while (answers < count && received(asking)) {
        answers++;
      }
      return answers;
    }
  }

  private static boolean arrives(Machine from, Machine to, Duration maxWait) throws IOException {
    try (DatagramSocket sending = socket(from, TIMEOUT);
        DatagramSocket receiving = socket(to, maxWait)) {
      sending.send(new DatagramPacket(new byte[] {1}, 1, receiving.getLocalSocketAddress()));
      return received(receiving);
    }
  }

  private static DatagramSocket socket(Machine machine, Duration maxWait) throws IOException {
    InetAddress address = InetAddress.getByName(machine.address());
    DatagramSocket socket = machine.inside(() -> new DatagramSocket(0, address));
    socket.setSoTimeout((int) maxWait.toMillis());
    return socket;
  }

  private static boolean received(DatagramSocket socket) throws IOException {
    try {
      socket.receive(new DatagramPacket(new byte[1], 1));
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    }
  }

  private static void echo(DatagramSocket socket) {
    try {
      var packet = new DatagramPacket(new byte[1], 1);
      while (!socket.isClosed()) {
        socket.receive(packet);
        socket.send(packet);
      }
    } catch (IOException e) {
      // The socket was closed or timed out.
    }
  }
}
