package org.consulkv.dns.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Objects;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.DnsConfig;
import org.consulkv.dns.TestCatalog;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.discovery.catalog.CatalogLookup;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class ServiceResponsesTest {
  private final TestCatalog catalog =
      new TestCatalog().node("a", "10.0.0.1").instance("a", "web", 80);
  private long nanos;
  private final ServiceResponses responses = new ServiceResponses(() -> nanos, () -> 64 << 20);
  private DnsConfig dns = catalog.config().dns();
  private int built;
  private int restores;

  @Test
  void buildsOneResponseForAllAgents() throws IOException {
    for (int agent = 0; agent < 100; agent++) {
      Message response = ask(agent, Caller.SYSTEM);
      assertThat(response.getHeader().getID()).isEqualTo(agent);
      assertThat(response.getSection(Section.ANSWER)).hasSize(1);
    }
    assertThat(built).isOne();
  }

  @Test
  void buildsItAgainAfterAChangeOfTheCatalog() throws IOException {
    ask(1, Caller.SYSTEM);
    catalog.node("b", "10.0.0.2").instance("b", "web", 80);

    assertThat(ask(1, Caller.SYSTEM).getSection(Section.ANSWER)).hasSize(2);
  }

  @Test
  void buildsItAgainForOtherPermissions() throws IOException {
    ask(1, Caller.SYSTEM);
    ask(1, Caller.unauthenticated(AuditTrail.NONE));

    assertThat(built).isEqualTo(2);
  }

  @Test
  void reusesALargeResponseForATimeProportionalToItsSize() throws IOException {
    grow(0, 399);
    ask(1, Caller.SYSTEM);
    for (int millis = 1; millis < 100; millis++) {
      nanos = millis * 1_000_000L;
      grow(400 + millis, 401 + millis);
      ask(1, Caller.SYSTEM);
    }
    assertThat(built).isOne();

    nanos = 100_000_000;
    ask(1, Caller.SYSTEM);
    assertThat(built).isEqualTo(2);
  }

  @Test
  void buildsALargeResponseAgainForOtherPermissions() throws IOException {
    grow(0, 399);
    ask(1, Caller.SYSTEM);
    ask(1, Caller.unauthenticated(AuditTrail.NONE));

    assertThat(built).isEqualTo(2);
  }

  @Test
  void buildsALargeResponseAgainIfStaleAnswersAreNotAllowed() throws IOException {
    dns = new TestCatalog("dns_config { allow_stale = false }").config().dns();
    grow(0, 399);
    ask(1, Caller.SYSTEM);
    grow(400, 401);
    ask(1, Caller.SYSTEM);

    assertThat(built).isEqualTo(2);
  }

  @Test
  void buildsALargeResponseAgainAfterARestore() throws IOException {
    grow(0, 399);
    ask(1, Caller.SYSTEM);
    restores++;
    ask(1, Caller.SYSTEM);

    assertThat(built).isEqualTo(2);
  }

  @Test
  void buildsItAgainAfterARepairThatChangesNoIndex() throws IOException {
    ask(1, Caller.SYSTEM);
    var correct = new TestCatalog().node("a", "10.0.0.9").instance("a", "web", 80);
    var image = new ByteArrayOutputStream();
    correct.server().store().capture().writeTo(image);

    catalog.server().store().restore(new ByteArrayInputStream(image.toByteArray()));

    assertThat(ask(1, Caller.SYSTEM).toString()).contains("10.0.0.9");
  }

  private void grow(int from, int to) {
    for (int i = from; i < to; i++) {
      catalog.node("n" + i, "10.1." + i / 250 + "." + (1 + i % 250)).instance("n" + i, "web", 80);
    }
  }

  private Message ask(int agent, Caller caller) throws IOException {
    String name = "web.service.consul.";
    Message message = Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN));
    message.getHeader().setID(agent);
    DnsQuery query = DnsQuery.read(message.toWire(), false).orElseThrow();
    Bytes sender = Bytes.owning(new byte[] {10, 0, 0, (byte) agent});
    var asked =
        new ForwardedQuestion(
            Bytes.owning(message.toWire()),
            false,
            sender,
            "agent" + agent,
            "",
            true,
            "consul.",
            dns);
    var change =
        catalog
            .server()
            .gateway()
            .read(Envelope.ofSystem(), new CatalogLookup.LastChange(), QueryOptions.STALE)
            .join();
    Bytes response =
        responses
            .answer(
                asked,
                caller,
                new Indexed<>(change.index(), change.value() + restores),
                () -> {
                  built++;
                  return new ResponseBuilder(dns, false)
                      .answer(
                          query,
                          Objects.requireNonNull(query.question()),
                          catalog.look(name, Type.A).orElseThrow());
                })
            .message();
    return new Message(response.shared());
  }
}
