package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// DNS answers about nodes whose addresses are aliases, from a server and from a client agent.
@Timeout(120)
@ProcessTier
class HostNameAnswersTest {
  private static final int NODES = 12;

  @Test
  void everyAnswerHasAnAddress(@TempDir Path folder) throws IOException {
    try (var recursor = new FixedAddressDnsServer();
        var cluster = new TestCluster(folder)) {
      String recursors = " recursors = [\"" + recursor.address() + "\"]";
      TestAgent server = cluster.start("s", "server = true bootstrap_expect = 1" + recursors);
      TestAgent client = cluster.start("c", TestCluster.CLIENT + recursors);
      server.awaitRegistered();
      for (int i = 0; i < NODES; i++) {
        server.put(
            "/v1/catalog/register",
            """
            {"Node":"n%d","Address":"alias%d.example.com","Service":{"Service":"web","Port":80}}
            """
                .formatted(i, i));
      }
      assertThat(
              server.answer(
                  "POST", "/v1/query", "{\"Name\":\"q\",\"Service\":{\"Service\":\"web\"}}"))
          .startsWith("200");
      Await.until(() -> client.get("/v1/catalog/nodes").contains("n11"));

      for (TestAgent agent : List.of(server, client)) {
        var resolver =
            new SimpleResolver(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), agent.dnsPort));
        for (boolean tcp : List.of(false, true)) {
          resolver.setTCP(tcp);
          for (int i = 0; i < NODES; i++) {
            assertAddresses(resolver, "n" + i + ".node.consul.");
            assertAddresses(resolver, "web.service.consul.");
            assertAddresses(resolver, "q.query.consul.");
          }
          assertTargets(resolver, "_web._tcp.service.consul.");
          assertTargets(resolver, "q.query.consul.");
        }
      }
    }
  }

  private static void assertAddresses(SimpleResolver resolver, String name) throws IOException {
    assertThat(ask(resolver, name, Type.A).getSection(Section.ANSWER))
        .as(name)
        .map(Record::getType)
        .containsExactly(Type.CNAME, Type.CNAME, Type.A);
    assertThat(ask(resolver, name, Type.AAAA).getSection(Section.ANSWER))
        .as(name)
        .map(Record::getType)
        .containsOnly(Type.CNAME);
  }

  private static void assertTargets(SimpleResolver resolver, String name) throws IOException {
    Message response = ask(resolver, name, Type.SRV);
    assertThat(response.getSection(Section.ADDITIONAL))
        .as(name)
        .filteredOn(record -> record.getType() == Type.A)
        .map(Record::getName)
        .hasSize(NODES)
        .containsExactlyInAnyOrderElementsOf(
            response.getSection(Section.ANSWER).stream().map(Record::getAdditionalName).toList());
  }

  private static Message ask(SimpleResolver resolver, String name, int type) throws IOException {
    return resolver.send(
        Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN)));
  }
}
