package org.consulkv.dns.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.consulkv.dns.TestCatalog;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.rpc.SocketTransport;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class RecursionHandlerTest {
  private static TestDnsListener asking(String settings, FakeRecursor... servers) {
    String list =
        Arrays.stream(servers)
            .map(server -> '"' + server.address() + '"')
            .collect(Collectors.joining(", "));
    return new TestDnsListener(
        new TestCatalog("recursors = [" + list + "]", settings), SocketTransport.best());
  }

  private static List<String> answers(Message message) {
    return message.getSection(Section.ANSWER).stream().map(TestCatalog::text).toList();
  }

  @Test
  void findsARecursorByItsName() {
    try (FakeRecursor upstream = FakeRecursor.knowing("192.0.2.1")) {
      String setting =
          "recursors = [\"" + upstream.address().replace("127.0.0.1", "localhost") + "\"]";
      try (var listening = new TestDnsListener(new TestCatalog(setting), SocketTransport.best())) {
        assertThat(answers(listening.ask("example.com", Type.A))).hasSize(1);
      }
    }
  }

  @Test
  void forwardsQueriesForOtherDomains() {
    try (FakeRecursor upstream = FakeRecursor.knowing("192.0.2.1");
        TestDnsListener listening = asking("", upstream)) {
      Message question = TestDnsListener.message("example.com", Type.A);
      Message answer = listening.ask(question, false);

      assertThat(answers(answer)).containsExactly("example.com. 60 A 192.0.2.1");
      assertThat(answer.getHeader().getID()).isEqualTo(question.getHeader().getID());
      assertThat(answer.getHeader().getFlag(Flags.RA)).isTrue();
      Message ours = listening.ask("node1.node.consul", Type.A);
      assertThat(answers(ours)).containsExactly("node1.node.consul. 0 A 127.0.0.1");
      assertThat(ours.getHeader().getFlag(Flags.RA)).isTrue();
      assertThat(upstream.asked()).isOne();
    }
  }

  @Test
  @IntegrationTier
  void triesTheNextRecursorAfterAFailureOrTimeout() {
    try (FakeRecursor failing = FakeRecursor.saying(Rcode.SERVFAIL);
        FakeRecursor silent = new FakeRecursor(_ -> Optional.empty());
        FakeRecursor upstream = FakeRecursor.knowing("192.0.2.1");
        TestDnsListener listening = asking("", failing, silent, upstream)) {

      assertThat(answers(listening.ask("example.com", Type.A))).hasSize(1);
      assertThat(failing.asked()).isOne();
      Await.until(() -> silent.asked() == 1);
    }
  }

  @Test
  void asksTheRecursorsInRandomOrderIfConfigured() {
    try (FakeRecursor one = FakeRecursor.knowing("192.0.2.1");
        FakeRecursor other = FakeRecursor.knowing("192.0.2.2");
        TestDnsListener listening =
            asking("dns_config { recursor_strategy = \"random\" }", one, other)) {
      for (int i = 0; i < 40; i++) {
        assertThat(answers(listening.ask("example.com", Type.A))).hasSize(1);
      }

      assertThat(one.asked()).isPositive();
      assertThat(other.asked()).isPositive();
    }
  }

  @Test
  void acceptsThatANameDoesNotExist() {
    try (FakeRecursor first = FakeRecursor.saying(Rcode.NXDOMAIN);
        FakeRecursor second = FakeRecursor.knowing("192.0.2.1");
        TestDnsListener listening = asking("", first, second)) {

      assertThat(listening.ask("example.com", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
      assertThat(second.asked()).isZero();
    }
  }

  @Test
  void answersServerFailureIfNoRecursorAnswers() {
    try (FakeRecursor failing = FakeRecursor.saying(Rcode.REFUSED);
        TestDnsListener listening = asking("", failing)) {
      Message answer = listening.ask("example.com", Type.A);

      assertThat(answer.getRcode()).isEqualTo(Rcode.SERVFAIL);
      assertThat(answer.getHeader().getFlag(Flags.RA)).isTrue();
      assertThat(listening.ask("node1.node.consul", Type.A).getRcode()).isZero();
    }
  }

  @Test
  void ignoresAnswersToOtherQuestions() {
    FakeRecursor forging =
        new FakeRecursor(question -> {
          Message answer = FakeRecursor.response(question);
          answer.getHeader().setID(question.getHeader().getID() ^ 1);
          return Optional.of(answer);
        });
    try (forging;
        TestDnsListener listening =
            asking("dns_config { recursor_timeout = \"200ms\" }", forging)) {

      assertThat(listening.ask("example.com", Type.A).getRcode()).isEqualTo(Rcode.SERVFAIL);
    }
  }

  @Test
  void resolvesExternalAliasesOfServices() {
    try (FakeRecursor upstream = FakeRecursor.knowing("192.0.2.1");
        TestDnsListener listening = asking("", upstream)) {
      listening.catalog.node("a", "10.0.0.1").instanceAt("a", "web", 80, "web.example.com");

      assertThat(answers(listening.ask("web.service.consul", Type.A)))
          .containsExactly(
              "web.service.consul. 0 CNAME web.example.com.", "web.example.com. 60 A 192.0.2.1");
      Message srv = listening.ask("web.service.consul", Type.SRV);
      assertThat(answers(srv)).containsExactly("web.service.consul. 0 SRV 1 1 80 web.example.com.");
      assertThat(srv.getSection(Section.ADDITIONAL).stream().map(TestCatalog::text))
          .containsExactly("web.example.com. 60 A 192.0.2.1");
    }
  }

  @Test
  void forwardsReverseLookupsOfUnknownAddresses() {
    try (FakeRecursor upstream = FakeRecursor.saying(Rcode.NXDOMAIN);
        TestDnsListener listening = asking("", upstream)) {

      assertThat(listening.ask("9.9.9.10.in-addr.arpa", Type.PTR).getRcode())
          .isEqualTo(Rcode.NXDOMAIN);
      assertThat(listening.ask("1.0.0.127.in-addr.arpa", Type.PTR).getRcode()).isZero();
      assertThat(upstream.asked()).isOne();
    }
  }

  @ParameterizedTest
  @MethodSource("transports")
  void answersAClientThatHasClosedItsSendingSideAndThenCloses(SocketTransport transport)
      throws IOException {
    try (FakeRecursor upstream = FakeRecursor.knowing("192.0.2.1");
        var listening =
            new TestDnsListener(
                new TestCatalog("recursors = [\"" + upstream.address() + "\"]"), transport);
        var client = new Socket(InetAddress.getLoopbackAddress(), listening.port())) {
      listening.catalog.node("a", "a.example.com");
      // Less than the idle timeout, after which the listener would close the connection anyway.
      client.setSoTimeout((int) DnsLimits.IDLE_TIMEOUT.toMillis() - 1000);
      List<String> names = List.of("example.com", "a.node.consul", "node1.node.consul");
      int queries = 2 * DnsLimits.QUERIES_PER_CONNECTION;
      for (int i = 0; i < queries; i++) {
        client
            .getOutputStream()
            .write(TestDnsListener.framed(TestDnsListener.message(names.get(i % 3), Type.A)));
      }
      client.shutdownOutput();

      var in = new DataInputStream(client.getInputStream());
      for (int i = 0; i < queries; i++) {
        assertThat(answers(new Message(in.readNBytes(in.readUnsignedShort()))))
            .last()
            .asString()
            .contains(" A ");
      }
      assertThat(in.read()).isEqualTo(-1);
    }
  }

  static Set<SocketTransport> transports() {
    return EnumSet.of(SocketTransport.NIO, SocketTransport.best());
  }
}
