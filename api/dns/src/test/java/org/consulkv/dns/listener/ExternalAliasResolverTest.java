package org.consulkv.dns.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.consulkv.dns.TestCatalog;
import org.consulkv.rpc.SocketTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Instances and nodes whose addresses are host names outside the agent's domains.
class ExternalAliasResolverTest {
  private static final String WEB = "web.service.consul";

  private final TestCatalog catalog = new TestCatalog().node("a", "10.0.0.1");
  private final TestDnsListener listening = new TestDnsListener(catalog, SocketTransport.best());
  private final List<FakeRecursor> recursors = new ArrayList<>();

  @AfterEach
  void close() {
    listening.close();
    recursors.forEach(FakeRecursor::close);
  }

  private FakeRecursor use(FakeRecursor recursor, String... settings) {
    recursors.add(recursor);
    catalog.reload("recursors = [\"" + recursor.address() + "\"]", String.join("\n", settings));
    return recursor;
  }

  private void registerHosts(int count) {
    for (int i = 0; i < count; i++) {
      catalog.instanceAt("a", "web", 1000 + i, "host" + i + ".example.com");
    }
  }

  private static List<String> texts(Message message, int section) {
    return message.getSection(section).stream()
        .filter(record -> record.getType() != Type.OPT)
        .map(TestCatalog::text)
        .toList();
  }

  private List<String> additional() {
    return texts(listening.ask(WEB, Type.SRV), Section.ADDITIONAL);
  }

  private static void assertEachTargetHasAnAddress(Message response) {
    assertThat(response.getSection(Section.ADDITIONAL))
        .filteredOn(record -> record.getType() == Type.A)
        .map(Record::getName)
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            response.getSection(Section.ANSWER).stream().map(Record::getAdditionalName).toList());
  }

  @Test
  void givesTheAddressOfAnAliasUnderTheTargetOfTheSrvRecord() {
    use(FakeRecursor.serving("web.example.com. 9 CNAME lb.net.", "lb.net. 60 A 192.0.2.1"));
    catalog.instanceAt("a", "web", 80, "web.example.com");

    assertThat(additional()).containsExactly("web.example.com. 9 A 192.0.2.1");
    assertThat(texts(listening.ask(WEB, Type.A), Section.ANSWER))
        .containsExactly(
            "web.service.consul. 0 CNAME web.example.com.",
            "web.example.com. 9 CNAME lb.net.",
            "lb.net. 60 A 192.0.2.1");
  }

  @Test
  void followsAliasesThatLeadThroughItsOwnDomain() {
    use(FakeRecursor.serving("web.example.com. 60 A 192.0.2.1"));
    catalog.node("c", "web.example.com").instanceAt("a", "web", 80, "c.node.consul");

    assertThat(additional()).containsExactly("c.node.consul. 0 A 192.0.2.1");
    assertThat(texts(listening.ask(WEB, Type.A), Section.ANSWER))
        .containsExactly(
            "web.service.consul. 0 CNAME c.node.consul.",
            "c.node.consul. 0 CNAME web.example.com.",
            "web.example.com. 60 A 192.0.2.1");
  }

  @Test
  void givesAnAddressForAnAliasWithinItsOwnDomainWithoutRecursors() {
    catalog.node("c", "a.node.consul").instanceAt("a", "web", 80, "c.node.consul");

    assertThat(additional()).containsExactly("c.node.consul. 0 A 10.0.0.1");
  }

  @Test
  void followsOneAliasOfAServiceThatHasSeveral() {
    use(FakeRecursor.knowing("192.0.2.1"));
    registerHosts(3);
    catalog.instanceAt("a", "front", 80, WEB);

    assertThat(listening.ask("front.service.consul", Type.A).getSection(Section.ANSWER))
        .map(Record::getType)
        .containsExactly(Type.CNAME, Type.CNAME, Type.A);
  }

  @Test
  void givesEveryAnswerAnAddressWhicheverInstanceItSelects() {
    use(FakeRecursor.knowing("192.0.2.1"));
    registerHosts(12);
    Set<String> selected = new HashSet<>();

    for (int i = 0; i < 400; i++) {
      List<Record> records = listening.ask(WEB, Type.A).getSection(Section.ANSWER);
      assertThat(records).map(Record::getType).containsExactly(Type.CNAME, Type.A);
      selected.add(records.getLast().getName().toString());
      assertEachTargetHasAnAddress(listening.ask(WEB, Type.SRV));
    }
    assertThat(selected).hasSize(12);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givesEveryTargetOfALongAnswerAnAddress(boolean tcp) {
    use(FakeRecursor.knowing("192.0.2.1"));
    registerHosts(100);
    Message query = TestDnsListener.message(WEB, Type.SRV);
    query.addRecord(new OPTRecord(8192, 0, 0), Section.ADDITIONAL);

    Message response = listening.ask(query, tcp);

    assertThat(response.getSection(Section.ANSWER)).hasSize(100);
    assertEachTargetHasAnAddress(response);
  }

  @Test
  void resolvesOnlyTheNamesThatTheResponseHoldsAndReportsTheTruncation() {
    FakeRecursor recursor =
        use(FakeRecursor.knowing("192.0.2.1"), "dns_config { enable_truncate = true }");
    registerHosts(100);

    Message address = listening.ask(WEB, Type.A);
    assertThat(recursor.asked()).isOne();
    assertThat(address.getHeader().getFlag(Flags.TC)).isFalse();

    Message services = listening.ask(WEB, Type.SRV);
    assertThat(services.getSection(Section.ANSWER)).hasSize(3);
    assertThat(services.getHeader().getFlag(Flags.TC)).isTrue();
    assertThat(recursor.asked()).isLessThanOrEqualTo(4);
  }

  @Test
  void keepsAnAddressForItsTtl() {
    FakeRecursor recursor = use(FakeRecursor.serving("web.example.com. 5 A 192.0.2.1"));
    catalog.instanceAt("a", "web", 80, "web.example.com");
    assertThat(additional()).containsExactly("web.example.com. 5 A 192.0.2.1");

    catalog.time().advance(Duration.ofSeconds(3));
    assertThat(additional()).containsExactly("web.example.com. 2 A 192.0.2.1");
    assertThat(recursor.asked()).isOne();

    catalog.time().advance(Duration.ofSeconds(2));
    assertThat(additional()).containsExactly("web.example.com. 5 A 192.0.2.1");
    assertThat(recursor.asked()).isEqualTo(2);

    use(FakeRecursor.serving("web.example.com. 5 A 192.0.2.2"));
    assertThat(additional()).containsExactly("web.example.com. 5 A 192.0.2.2");
  }

  @Test
  void givesTheIpv6AddressOfAHostThatHasNoOther() {
    use(FakeRecursor.serving("web.example.com. 60 AAAA 2001:db8::1"));
    catalog.instanceAt("a", "web", 80, "web.example.com");

    assertThat(additional()).containsExactly("web.example.com. 60 AAAA 2001:db8:0:0:0:0:0:1");
    assertThat(texts(listening.ask(WEB, Type.A), Section.ANSWER))
        .containsExactly("web.service.consul. 0 CNAME web.example.com.");
  }

  @Test
  void takesOnlyAddressesOfTheAskedNameAndType() {
    use(
        FakeRecursor.answering(
            "web.example.com. 60 AAAA 2001:db8::1",
            "other.service.consul. 60 A 192.0.2.66",
            "web.example.com. 60 A 192.0.2.1"));
    catalog.instanceAt("a", "web", 80, "web.example.com");

    assertThat(texts(listening.ask(WEB, Type.A), Section.ANSWER))
        .containsExactly(
            "web.service.consul. 0 CNAME web.example.com.", "web.example.com. 60 A 192.0.2.1");
  }

  @Test
  void asksForTheTargetIfARecursorReturnsOnlyTheAlias() {
    use(
        new FakeRecursor(query -> {
          boolean isAlias = query.getQuestion().getName().toString().startsWith("web");
          return Optional.of(
              FakeRecursor.response(
                  query, isAlias ? "web.example.com. 60 CNAME lb.net." : "lb.net. 60 A 192.0.2.1"));
        }));
    catalog.instanceAt("a", "web", 80, "web.example.com");

    assertThat(additional()).containsExactly("web.example.com. 60 A 192.0.2.1");
  }

  @Test
  void stopsAtCircularAliases() {
    FakeRecursor recursor =
        use(FakeRecursor.answering("x.net. 60 CNAME y.net.", "y.net. 60 CNAME x.net."));
    catalog.instanceAt("a", "web", 80, "x.net");

    assertThat(additional()).isEmpty();
    assertThat(recursor.asked()).isLessThanOrEqualTo(2);
  }

  @Test
  void omitsTheMiddleOfAChainThatDoesNotFitTheResponse() {
    String label = "x".repeat(50);
    List<String> zone = new ArrayList<>();
    IntStream.range(0, 7)
        .forEach(i -> zone.add("%s%d.net. 60 CNAME %s%d.net.".formatted(label, i, label, i + 1)));
    zone.add(label + "7.net. 60 A 192.0.2.1");
    use(FakeRecursor.serving(zone.toArray(String[]::new)));
    catalog.instanceAt("a", "web", 80, label + "0.net");

    assertThat(texts(listening.ask(WEB, Type.A), Section.ANSWER))
        .containsExactly(
            "web.service.consul. 0 CNAME " + label + "0.net.", label + "0.net. 60 A 192.0.2.1");
    assertThat(listening.askOverTcp(WEB, Type.A).getSection(Section.ANSWER)).hasSize(9);
  }

  @Test
  void doesNotDelayOtherInstancesAgainForANameThatHasTimedOut() {
    var isDown = new AtomicBoolean(true);
    use(
        new FakeRecursor(query ->
            isDown.get()
                ? Optional.empty()
                : Optional.of(FakeRecursor.response(query, "web.example.com. 60 A 192.0.2.1"))),
        "dns_config { recursor_timeout = \"500ms\" }");
    catalog.instanceAt("a", "web", 80, "web.example.com").instanceAt("a", "web", 81, "10.0.0.2");
    catalog.instanceAt("a", "alone", 80, "web.example.com");
    String address = "web.example.com. 60 A 192.0.2.1";
    assertThat(additional()).hasSize(1);
    isDown.set(false);

    assertThat(additional()).as("an answer that has not waited").hasSize(1);
    assertThat(texts(listening.ask("alone.service.consul", Type.SRV), Section.ADDITIONAL))
        .as("an answer without other instances")
        .containsExactly(address);
    assertThat(additional()).hasSize(2).contains(address);
  }

  @Test
  void startsNoFurtherLookupsAfterTheTimeoutOfTheRecursors() {
    FakeRecursor silent =
        use(new FakeRecursor(_ -> Optional.empty()), "dns_config { recursor_timeout = \"100ms\" }");
    registerHosts(200);

    assertThat(listening.askOverTcp(WEB, Type.SRV).getSection(Section.ANSWER)).hasSize(200);
    assertThat(silent.asked()).isLessThanOrEqualTo(64);
  }
}
