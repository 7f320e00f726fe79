package org.consulkv.dns.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.dns.TestCatalog;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.discovery.query.QueryResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

class LookupTest {
  private static final String SOA =
      "consul. 0 SOA ns.consul. hostmaster.consul. 7 3600 600 86400 0";

  private final TestCatalog catalog = new TestCatalog();

  @Test
  void answersThatMeaninglessNamesDoNotExist() {
    for (String name :
        List.of(
            "consul",
            "ns.consul",
            "service.consul",
            "node.dc1.consul",
            "a.b.c.frob.consul",
            "web.connect.consul",
            "web.virtual.consul",
            "a.0a000001.addr.consul")) {
      assertThat(catalog.ask(name, Type.A)).as(name).containsExactly("NXDOMAIN", "- " + SOA);
    }
  }

  @Test
  void leavesOtherDomainsToTheRecursors() {
    assertThat(catalog.look("example.com", Type.A)).isEmpty();
    assertThat(catalog.look("notconsul", Type.A)).isEmpty();
    assertThat(catalog.look(".", Type.NS)).isEmpty();
  }

  @Test
  void returnsTheNameServersOfTheZone() {
    assertThat(catalog.ask("CONSUL", Type.SOA))
        .containsExactly(
            SOA, "- consul. 0 NS node1.node.dc1.consul.", "+ node1.node.dc1.consul. 0 A 127.0.0.1");
    assertThat(catalog.ask("consul", Type.NS))
        .containsExactly(
            "consul. 0 NS node1.node.dc1.consul.", "+ node1.node.dc1.consul. 0 A 127.0.0.1");
    assertThat(catalog.ask("consul", Type.AXFR)).containsExactly("NOTIMP");
  }

  @Test
  void usesTheConfiguredTtlForNamesThatDoNotExist() {
    TestCatalog timed =
        new TestCatalog(
            "dns_config { soa { refresh = 1800 retry = 300 expire = 43200 min_ttl = 60 } }");

    assertThat(timed.ask("none.service.consul", Type.A))
        .containsExactly(
            "NXDOMAIN", "- consul. 60 SOA ns.consul. hostmaster.consul. 7 1800 300 43200 60");
  }

  @Test
  void answersInTheAlternativeDomain() {
    TestCatalog other = new TestCatalog("domain = \"test.domain\"", "alt_domain = \"alt\"");
    other.node("a", "10.0.0.1").instance("a", "web", 80);

    assertThat(other.ask("web.service.test.domain", Type.A)).hasSize(1);
    assertThat(other.ask("web.service.alt", Type.SRV))
        .containsExactly(
            "web.service.alt. 0 SRV 1 1 80 a.node.dc1.alt.", "+ a.node.dc1.alt. 0 A 10.0.0.1");
    assertThat(other.look("web.service.consul", Type.A)).isEmpty();
  }

  @Test
  void writesItsOwnNamesInTheDomainThatWasAsked() {
    TestCatalog other = new TestCatalog("domain = \"test.domain\"", "alt_domain = \"alt\"");
    other.node("a", "10.0.0.1").instanceAt("a", "web", 80, "10.0.0.99");

    assertThat(other.ask("web.service.alt", Type.SRV))
        .containsExactly(
            "web.service.alt. 0 SRV 1 1 80 0a000063.addr.dc1.alt.",
            "+ 0a000063.addr.dc1.alt. 0 A 10.0.0.99");
    assertThat(other.ask("0A000063.addr.dc1.ALT", Type.A))
        .containsExactly("0a000063.addr.dc1.alt. 0 A 10.0.0.99");
    assertThat(other.ask("0a000063.addr.test.domain", Type.A))
        .containsExactly("0a000063.addr.test.domain. 0 A 10.0.0.99");
    assertThat(other.ask("none.service.alt", Type.A))
        .last()
        .asString()
        .startsWith("- alt. 0 SOA ns.alt. hostmaster.alt. ");
    assertThat(other.ask("web.service.test.domain", Type.SRV))
        .first()
        .isEqualTo("web.service.test.domain. 0 SRV 1 1 80 0a000063.addr.dc1.test.domain.");
  }

  @Test
  void returnsTheAddressThatANameContains() {
    assertThat(catalog.ask("0A000001.addr.consul", Type.A))
        .containsExactly("0a000001.addr.consul. 0 A 10.0.0.1");
    assertThat(catalog.ask("0a090701.addr.dc1.consul", Type.AAAA)).containsExactly("- " + SOA);
    assertThat(catalog.ask("20010db8000000000000000000000001.addr.dc1.consul", Type.AAAA))
        .containsExactly(
            "20010db8000000000000000000000001.addr.dc1.consul. 0 AAAA 2001:db8:0:0:0:0:0:1");
    assertThat(catalog.ask("0a0000.addr.consul", Type.A)).isEmpty();
    assertThat(catalog.ask("0a00000g.addr.consul", Type.A)).containsExactly("NXDOMAIN", "- " + SOA);
  }

  @ParameterizedTest
  @ValueSource(ints = {Type.A, Type.AAAA})
  void answersAddressQueriesOnlyWithAliasesAndTheAskedFamily(int type) {
    catalog.nodeWithMeta("a", "10.0.0.1", Map.of("k", "v")).node("b", "2001:db8::1");
    catalog.instance("a", "web", 80).instance("b", "web", 80);
    catalog.node("c", "0a000001.addr.consul").instance("c", "db", 80);
    var instances = catalog.health("web");
    catalog.runQueriesWith((_, _, _) -> TestCatalog.executed(instances, "", ""));

    for (String name :
        List.of(
            "0a000001.addr.consul",
            "20010db8000000000000000000000001.addr.dc1.consul",
            "a.node.consul",
            "b.node.consul",
            "c.node.consul",
            "web.service.consul",
            "_web._tcp.service.consul",
            "db.service.consul",
            "any.query.consul")) {
      Answer answer = catalog.look(name, type).orElseThrow();
      assertThat(answer.rcode()).as(name).isZero();
      assertThat(answer.choices())
          .as(name)
          .flatMap(Answer.RecordGroup::records)
          .allMatch(record -> record.getType() == type || record.getType() == Type.CNAME);
    }
  }

  @Test
  void answersReverseLookups() {
    catalog.node("a", "10.0.0.1").node("b", "2001:db8::77").node("c", "10.0.0.1");
    catalog.instanceAt("a", "web", 80, "10.0.0.99");

    assertThat(catalog.ask("1.0.0.10.in-addr.arpa", Type.PTR))
        .containsExactly("1.0.0.10.in-addr.arpa. 0 PTR a.node.dc1.consul.");
    assertThat(catalog.ask("99.0.0.10.in-addr.arpa", Type.ANY))
        .containsExactly("99.0.0.10.in-addr.arpa. 0 PTR web.service.dc1.consul.");
    assertThat(
            catalog.ask(
                "7.7.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa",
                Type.PTR))
        .first()
        .asString()
        .endsWith("PTR b.node.dc1.consul.");
    assertThat(catalog.look("98.0.0.10.in-addr.arpa", Type.PTR)).isEmpty();
    assertThat(catalog.look("frob.in-addr.arpa", Type.PTR)).isEmpty();
  }

  @Test
  void returnsTheResultsOfPreparedQueries() {
    catalog.node("a", "10.0.0.1").instance("a", "web", 80);
    catalog.runQueriesWith(
        new QueryExecutor() {
          @Override
          public Optional<QueryResult> run(
              CatalogReader reader, String nameOrId, InetAddress asker) {
            return nameOrId.equals("nearest.web")
                ? TestCatalog.executed(catalog.health("web"), "17s", "_agent")
                : Optional.empty();
          }
        });

    assertThat(catalog.ask("Nearest.Web.query.consul", Type.A))
        .containsExactly("Nearest.Web.query.consul. 17 A 10.0.0.1");
    assertThat(catalog.look("nearest.web.query.dc1.consul", Type.A).orElseThrow().order())
        .isEqualTo(Answer.Order.NEAREST);
    assertThat(catalog.ask("other.query.consul", Type.A)).containsExactly("NXDOMAIN", "- " + SOA);
  }

  @Test
  void acceptsRfc2782NamesOfPreparedQueries() {
    catalog.node("a", "10.0.0.1").instance("a", "web", 80);
    List<String> asked = new ArrayList<>();
    catalog.runQueriesWith(
        new QueryExecutor() {
          @Override
          public Optional<QueryResult> run(
              CatalogReader reader, String nameOrId, InetAddress asker) {
            asked.add(nameOrId);
            return Optional.empty();
          }
        });

    for (String name :
        List.of(
            "_Near._TCP.query.consul",
            "_near._tcp.query.dc1.consul",
            "_near._udp.query.consul",
            "_near.query.consul",
            "a._near._tcp.query.consul",
            "near._tcp.query.consul")) {
      assertThat(catalog.ask(name, Type.SRV)).as(name).contains("NXDOMAIN");
    }
    assertThat(asked)
        .containsExactly("near", "near", "_near._udp", "_near", "a._near._tcp", "near._tcp");
  }
}
