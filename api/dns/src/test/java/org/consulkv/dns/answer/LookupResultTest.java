package org.consulkv.dns.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.TestCatalog;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.server.engine.permission.Caller;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

class LookupResultTest {
  private final TestCatalog catalog =
      new TestCatalog()
          .nodeWithMeta("Web1", "10.0.0.1", Map.of("rack", "1"))
          .node("b", "2001:db8::1")
          .instance("Web1", "web", 80)
          .instanceAt("b", "web", 81, "Web1.node.consul");

  @ParameterizedTest
  @CsvSource({
    "WEB1.node.Consul., ANY",
    "Web.service.consul., SRV",
    "Web.service.consul., AAAA",
    "0A000001.addr.consul., A",
    "None.node.CONSUL., A",
    "CONSUL., SOA",
    "1.0.0.10.in-addr.ARPA., PTR",
    "9.0.0.10.in-addr.arpa., PTR"
  })
  void anotherAgentGetsTheAnswerOfTheServer(String name, String type) throws IOException {
    Optional<Answer> local = catalog.look(name, Type.value(type));

    assertThat(toAnswer(name, sent(name, Type.value(type)))).hasToString(local.toString());
  }

  @Test
  void sendsNoMoreThanOverflowsTheLongestMessage() throws IOException {
    int instances = 1500;
    for (int port = 1000; port < 1000 + instances; port++) {
      catalog.instance("Web1", "large", port);
    }
    String name = "large.service.consul.";

    LookupResult result = sent(name, Type.SRV);

    assertThat(result.choices()).hasSizeLessThan(instances);
    Record question = Record.newRecord(Name.fromString(name), Type.SRV, DClass.IN);
    var query = new DnsQuery(0, question, Rcode.NOERROR, -1, Optional.empty(), true);
    DnsResponse response =
        new ResponseBuilder(catalog.config().dns(), false)
            .answer(query, question, toAnswer(name, result).orElseThrow());
    assertThat(response.bytes()).isGreaterThan(DnsLimits.MESSAGE_BYTES);
  }

  private Optional<Answer> toAnswer(String name, LookupResult result) throws IOException {
    return result.toAnswer(
        Name.fromString(name), Zone.of(catalog.config()).soa(TestCatalog.SERIAL));
  }

  private LookupResult sent(String name, int type) throws IOException {
    Bytes lower = Bytes.owning(Name.fromString(name).toWireCanonical());
    var lookup =
        new RemoteLookup(lower, type, Zone.of(catalog.config()).config(), "agent", Bytes.EMPTY);
    LookupResult result =
        Objects.requireNonNull(catalog.source().catalog()).answer(lookup, Caller.SYSTEM, "").join();
    return DnsCalls.LOOK_UP.decodeResponse(DnsCalls.LOOK_UP.encodeResponse(result.forOneMessage()));
  }
}
