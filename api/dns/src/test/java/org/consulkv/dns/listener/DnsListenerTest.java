package org.consulkv.dns.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.dns.TestCatalog;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.rpc.SocketTransport;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.discovery.query.QueryResult;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class DnsListenerTest {
  private final TestCatalog catalog = new TestCatalog();
  private TestDnsListener listening = new TestDnsListener(catalog, SocketTransport.best());

  @AfterEach
  void stop() {
    listening.close();
  }

  /// Tests of listeners run on each available transport, and must not omit epoll unnoticed.
  @Test
  @EnabledOnOs(OS.LINUX)
  @IntegrationTier
  void epollIsAvailableOnLinux() {
    assertThat(SocketTransport.available())
        .containsExactly(SocketTransport.EPOLL, SocketTransport.NIO);
  }

  @ParameterizedTest
  @MethodSource("org.consulkv.rpc.SocketTransport#available")
  void answersOverUdpAndTcp(SocketTransport transport) {
    catalog.node("web1", "10.0.0.1");
    try (TestDnsListener other = new TestDnsListener(catalog, transport)) {
      assertThat(addresses(other.ask("web1.node.consul", Type.A)))
          .containsExactly("web1.node.consul. 0 A 10.0.0.1");
      assertThat(addresses(other.askOverTcp("web1.node.consul", Type.A)))
          .containsExactly("web1.node.consul. 0 A 10.0.0.1");
    }
  }

  @Test
  void showsAChangeOfALargeServiceAfterASecondAtTheLatest() {
    for (int at = 0; at < 300; at++) {
      catalog.node("n" + at, "10.0." + at / 200 + "." + at % 200).instance("n" + at, "web", 80);
    }
    assertThat(addresses(listening.askOverTcp("web.service.consul", Type.A))).hasSize(300);
    catalog.remove("n0");
    assertThat(addresses(listening.askOverTcp("web.service.consul", Type.A))).hasSize(300);

    catalog.time().advance(Duration.ofSeconds(1));

    assertThat(addresses(listening.askOverTcp("web.service.consul", Type.A))).hasSize(299);
  }

  @Test
  void answersOverTcpWhileManyConnectionsAreIdle() throws IOException {
    catalog.node("web1", "10.0.0.1");
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i < DnsLimits.CONNECTIONS + 100; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), listening.port()));
      }
      assertThat(addresses(listening.askOverTcp("web1.node.consul", Type.A)))
          .containsExactly("web1.node.consul. 0 A 10.0.0.1");
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void doesNotUseCachedResponsesAfterTheCatalogChanged() {
    for (String address : List.of("10.0.0.1", "10.0.0.2", "10.0.0.3")) {
      catalog.node("web1", address);
      for (int again = 0; again < 10; again++) {
        assertThat(addresses(listening.ask("web1.node.consul", Type.A)))
            .containsExactly("web1.node.consul. 0 A " + address);
      }
    }
    catalog.remove("web1");
    assertThat(listening.ask("web1.node.consul", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
  }

  @Test
  void usesTheReloadedConfiguration() {
    catalog.node("web1", "10.0.0.1");
    assertThat(addresses(listening.ask("web1.node.consul", Type.A)))
        .containsExactly("web1.node.consul. 0 A 10.0.0.1");

    catalog.reload("dns_config { node_ttl = \"9s\" }");

    assertThat(addresses(listening.ask("web1.node.consul", Type.A)))
        .containsExactly("web1.node.consul. 9 A 10.0.0.1");
  }

  /// The instances of other datacenters change without a change of the local catalog.
  @Test
  void doesNotCacheThatAPreparedQueryFoundNoInstancesInOtherDatacenters() {
    catalog.node("web1", "10.0.0.1").instance("web1", "web", 80);
    AtomicBoolean available = new AtomicBoolean();
    catalog.runQueriesWith(
        new QueryExecutor() {
          @Override
          public Optional<QueryResult> run(
              CatalogReader reader, String nameOrId, InetAddress asker) {
            List<Health> all = catalog.health("web");
            List<Health> found = available.get() ? all : List.of();
            return TestCatalog.executed(found, "", "_agent");
          }
        });
    try (TestDnsListener other = new TestDnsListener(catalog, SocketTransport.best())) {
      assertThat(other.ask("web.query.consul", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
      available.set(true);
      assertThat(addresses(other.ask("web.query.consul", Type.A)))
          .containsExactly("web.query.consul. 0 A 10.0.0.1");
    }
  }

  @Test
  void doesNotCacheThatTheTokenOfAPreparedQueryIsMissing() {
    catalog.node("web1", "10.0.0.1").instance("web1", "web", 80);
    AtomicBoolean hasToken = new AtomicBoolean();
    catalog.runQueriesWith((_, _, _) ->
        hasToken.get() ? TestCatalog.executed(catalog.health("web"), "", "") : Optional.empty());
    var token =
        new Token(
            new AclId(new UUID(1, 1)),
            "secret",
            "",
            List.of(),
            Grants.of(Policy.GLOBAL_MANAGEMENT),
            false,
            "",
            "",
            Instant.EPOCH,
            null,
            0,
            0);
    try (TestDnsListener other = new TestDnsListener(catalog, SocketTransport.best())) {
      for (int i = 0; i < 20; i++) { // Each event loop receives some of the queries.
        assertThat(other.ask("web.query.consul", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
      }

      hasToken.set(true);
      catalog.server().writes().propose(new AclCommand.Create(token)).join();

      assertThat(addresses(other.ask("web.query.consul", Type.A))).hasSize(1);
    }
  }

  @Test
  void doesNotCacheAnAnswerFromBeforeAChangeOfTheCatalog() {
    catalog.node("web1", "10.0.0.1").instance("web1", "web", 80);
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Void> executed = new CompletableFuture<>();
    catalog.runQueriesWith(
        new QueryExecutor() {
          @Override
          public Optional<QueryResult> run(
              CatalogReader reader, String nameOrId, InetAddress asker) {
            return web();
          }

          private Optional<QueryResult> web() {
            List<Health> found = catalog.health("web");
            return TestCatalog.executed(found, "", "");
          }

          @Override
          public CompletableFuture<QueryExecutor> ready(String nameOrId, InetAddress asker) {
            Optional<QueryResult> found = web();
            asked.complete(null);
            return executed.thenApply(_ -> (_, _, _) -> found);
          }
        });
    try (TestDnsListener other = new TestDnsListener(catalog, SocketTransport.best())) {
      var first = CompletableFuture.supplyAsync(() -> other.ask("web.query.consul", Type.A));
      asked.join();
      catalog.node("web1", "10.0.0.2");
      for (int i = 0; i < 20; i++) { // Each event loop receives some of the queries.
        assertThat(addresses(other.ask("web1.node.consul", Type.A))).hasSize(1);
      }
      executed.complete(null);
      assertThat(addresses(first.join())).hasSize(1);

      for (int i = 0; i < 20; i++) {
        assertThat(addresses(other.ask("web.query.consul", Type.A)))
            .containsExactly("web.query.consul. 0 A 10.0.0.2");
      }
    }
  }

  @Test
  void refusesOtherDomainsWithoutRecursors() {
    Message answer = listening.ask("example.com", Type.A);

    assertThat(answer.getRcode()).isEqualTo(Rcode.REFUSED);
    assertThat(answer.getHeader().getFlag(Flags.AA)).isFalse();
    assertThat(answer.getHeader().getFlag(Flags.RA)).isFalse();
    assertThat(listening.ask("9.9.9.10.in-addr.arpa", Type.PTR).getRcode())
        .isEqualTo(Rcode.SERVFAIL);
  }

  @Test
  void answersNotImplementedToOtherOperations() {
    Message update = TestDnsListener.message("web1.node.consul", Type.A);
    update.getHeader().setOpcode(Opcode.UPDATE);

    Message answer = listening.ask(update, false);

    assertThat(answer.getRcode()).isEqualTo(Rcode.NOTIMP);
    assertThat(answer.getSection(Section.QUESTION)).isEmpty();
  }

  @Test
  void answersAfterMalformedQueries() throws IOException {
    byte[] two = TestDnsListener.message("web1.node.consul", Type.A).toWire();
    two[5] = 2;
    assertThat(new Message(listening.overUdp(two)).getRcode()).isEqualTo(Rcode.FORMERR);
    byte[] cut = java.util.Arrays.copyOf(two, 20);
    cut[5] = 1;
    assertThat(new Message(listening.overTcp(cut)).getRcode()).isEqualTo(Rcode.FORMERR);

    assertThat(listening.ask("web1.node.consul", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
  }

  @Test
  void answersWithoutALeaderByDefault() {
    catalog.node("web1", "10.0.0.1");
    catalog.lead(false);

    assertThat(addresses(listening.ask("web1.node.consul", Type.A))).hasSize(1);
  }

  @Test
  void asksTheLeaderIfStaleAnswersAreNotAllowed() {
    catalog.reload("dns_config { allow_stale = false }");
    catalog.node("web1", "10.0.0.1");

    assertThat(addresses(listening.ask("web1.node.consul", Type.A))).hasSize(1);
  }

  @Test
  void answersABurstOfQueries() throws IOException {
    for (int i = 0; i < 50; i++) {
      catalog.node("node-" + i, "10.0.0." + i).instance("node-" + i, "web", 80);
    }
    int burst = 32;
    try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      socket.setSoTimeout(10_000);
      socket.setReceiveBufferSize(1 << 20);
      Set<Integer> ids = new HashSet<>();
      for (int i = 0; i < burst; i++) {
        Message question = TestDnsListener.message("web.service.consul", Type.SRV);
        question.addRecord(new OPTRecord(4096, 0, 0), Section.ADDITIONAL);
        question.getHeader().setID(i);
        byte[] bytes = question.toWire();
        socket.send(new DatagramPacket(bytes, bytes.length, listening.address()));
      }
      DatagramPacket packet = new DatagramPacket(new byte[4096], 4096);
      for (int i = 0; i < burst; i++) {
        packet.setLength(4096);
        socket.receive(packet);
        Message answer = new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
        assertThat(answer.getSection(Section.ANSWER)).hasSizeGreaterThan(40);
        ids.add(answer.getHeader().getID());
      }
      assertThat(ids).hasSize(burst);
    }
  }

  @Test
  void answersSeveralQueriesOnOneConnection() throws IOException {
    catalog.node("web1", "10.0.0.1");
    byte[] question = TestDnsListener.message("web1.node.consul", Type.A).toWire();
    try (Socket socket = new Socket(listening.address().getAddress(), listening.port())) {
      socket.setSoTimeout(10_000);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      for (int i = 0; i < 200; i++) {
        out.writeShort(question.length);
        out.write(question);
      }
      out.flush();
      DataInputStream in = new DataInputStream(socket.getInputStream());
      for (int i = 0; i < 200; i++) {
        Message answer = new Message(in.readNBytes(in.readUnsignedShort()));
        assertThat(addresses(answer)).hasSize(1);
      }
    }
  }

  @Test
  void failsToStartOnAPortThatIsInUse() {
    ListenAddress taken = new ListenAddress.Tcp("127.0.0.1", listening.port());
    AnswerSource source = catalog.source();

    assertThatThrownBy(() ->
            DnsListener.start(
                source,
                List.of(taken),
                new SystemRandomSource(),
                new SystemClock(),
                (_, _, _) -> {},
                1))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("listen tcp");
  }

  private static List<String> addresses(Message answer) {
    return answer.getSection(Section.ANSWER).stream().map(TestCatalog::text).toList();
  }
}
