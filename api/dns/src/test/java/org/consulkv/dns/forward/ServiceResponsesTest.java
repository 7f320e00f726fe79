package org.consulkv.dns.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import org.consulkv.dns.TestCatalog;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.Bytes;
import org.consulkv.server.access.Caller;
import org.consulkv.server.catalog.CatalogLookup;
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
  private final ServiceResponses responses = new ServiceResponses();
  private int built;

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

  private Message ask(int agent, Caller caller) throws IOException {
    String name = "web.service.consul.";
    Message message = Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN));
    message.getHeader().setID(agent);
    DnsQuery query = DnsQuery.read(message.toWire(), false).orElseThrow();
    var dns = catalog.config().dns();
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
    Bytes response =
        responses.answer(
            asked,
            caller,
            catalog.server().operations().read(Caller.SYSTEM, new CatalogLookup.LastChange()),
            () -> {
              built++;
              return new ResponseBuilder(dns, false)
                  .answer(
                      query,
                      Objects.requireNonNull(query.question()),
                      catalog.look(name, Type.A).orElseThrow());
            });
    return new Message(response.shared());
  }
}
