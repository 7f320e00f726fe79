package org.consulkv.dns.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.consulkv.dns.TestCatalog;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

class InstanceAnswersTest {
  private static final String SOA =
      "- consul. 0 SOA ns.consul. hostmaster.consul. 7 3600 600 86400 0";

  private final TestCatalog catalog = new TestCatalog().node("a", "10.0.0.1").node("b", "10.0.0.2");

  @Test
  void returnsTheAddressesOfAllInstances() {
    catalog.instance("a", "web", 80).instanceAt("b", "web", 80, "10.0.1.2");

    assertThat(catalog.ask("web.service.consul", Type.A))
        .containsExactly("web.service.consul. 0 A 10.0.0.1", "web.service.consul. 0 A 10.0.1.2");
    assertThat(catalog.look("web.service.consul", Type.A).orElseThrow().order())
        .isEqualTo(Answer.Order.ANY);
  }

  @Test
  void returnsPortsAndTargetsAsSrvRecords() {
    catalog.instance("a", "web", 80).instanceAt("b", "web", 81, "10.0.1.2");

    assertThat(catalog.ask("web.service.consul", Type.SRV))
        .containsExactly(
            "web.service.consul. 0 SRV 1 1 80 a.node.dc1.consul.",
            "web.service.consul. 0 SRV 1 1 81 0a000102.addr.dc1.consul.",
            "+ a.node.dc1.consul. 0 A 10.0.0.1",
            "+ 0a000102.addr.dc1.consul. 0 A 10.0.1.2");
  }

  @Test
  void returnsEachAddressOnce() {
    catalog.instance("a", "web", 80).instance("a", "web", 81);

    assertThat(catalog.ask("web.service.consul", Type.A))
        .containsExactly("web.service.consul. 0 A 10.0.0.1");
    assertThat(catalog.ask("web.service.consul", Type.SRV)).hasSize(4);
  }

  @Test
  void selectsInstancesByTag() {
    catalog.instance("a", "web", 80, "Primary", "v1.2").instance("b", "web", 80);

    assertThat(catalog.ask("primary.web.service.consul", Type.A))
        .containsExactly("primary.web.service.consul. 0 A 10.0.0.1");
    assertThat(catalog.ask("v1.2.web.service.consul", Type.A)).hasSize(1);
    assertThat(catalog.ask("other.web.service.consul", Type.A)).containsExactly("NXDOMAIN", SOA);
  }

  @Test
  void acceptsRfc2782Names() {
    catalog.instance("a", "web", 80, "primary").instance("b", "web", 81);

    assertThat(catalog.ask("_web._tcp.service.consul", Type.SRV)).hasSize(4);
    assertThat(catalog.ask("_web._tcp.consul", Type.SRV)).hasSize(4);
    assertThat(catalog.ask("_web._tcp.dc1.consul", Type.SRV)).hasSize(4);
    assertThat(catalog.ask("_web._primary.service.consul", Type.SRV))
        .first()
        .isEqualTo("_web._primary.service.consul. 0 SRV 1 1 80 a.node.dc1.consul.");
    assertThat(catalog.ask("_web._udp.service.consul", Type.SRV)).containsExactly("NXDOMAIN", SOA);
    assertThat(catalog.ask("_web._tcp.consul", Type.A)).containsExactly("NXDOMAIN", SOA);
  }

  @Test
  void omitsInstancesWithACriticalServiceOrNode() {
    catalog.instance("a", "web", 80).instance("b", "web", 80);
    catalog.check("a", "web", 80, "critical");
    assertThat(catalog.ask("web.service.consul", Type.A))
        .containsExactly("web.service.consul. 0 A 10.0.0.2");

    catalog.nodeCheck("b", "critical");
    assertThat(catalog.ask("web.service.consul", Type.A)).containsExactly("NXDOMAIN", SOA);

    catalog.check("a", "web", 80, "warning");
    assertThat(catalog.ask("web.service.consul", Type.A))
        .containsExactly("web.service.consul. 0 A 10.0.0.1");
  }

  @Test
  void omitsWarningInstancesIfOnlyPassingIsSet() {
    TestCatalog strict =
        new TestCatalog("dns_config { only_passing = true }").node("a", "10.0.0.1");
    strict.instance("a", "web", 80).check("a", "web", 80, "warning");

    assertThat(strict.ask("web.service.consul", Type.A)).containsExactly("NXDOMAIN", SOA);
  }

  @Test
  void returnsTheWeightForTheHealthStatus() {
    Service.Weights weights = new Service.Weights(10, 3);
    catalog.instance(TestCatalog.at("a", "web", 80, "", List.of(), weights));
    catalog.instance(TestCatalog.at("b", "web", 80, "", List.of(), weights));
    catalog.check("b", "web", 80, "warning");

    assertThat(catalog.ask("web.service.consul", Type.SRV))
        .contains(
            "web.service.consul. 0 SRV 1 10 80 a.node.dc1.consul.",
            "web.service.consul. 0 SRV 1 3 80 b.node.dc1.consul.");
  }

  @Test
  void answersWithoutRecordsForOtherTypes() {
    catalog.instance("a", "web", 80);

    assertThat(catalog.ask("web.service.consul", Type.AAAA)).containsExactly(SOA);
    assertThat(catalog.ask("web.service.consul", Type.MX)).containsExactly(SOA);
    assertThat(catalog.ask("web.service.consul", Type.ANY)).hasSize(1);
  }

  @Test
  void returnsAnAliasIfTheAddressIsAHostName() {
    catalog.instanceAt("a", "web", 80, "web.example.com");

    for (int type : List.of(Type.A, Type.AAAA, Type.ANY, Type.CNAME)) {
      assertThat(catalog.ask("web.service.consul", type))
          .containsExactly("web.service.consul. 0 CNAME web.example.com.");
    }
    assertThat(catalog.ask("web.service.consul", Type.SRV))
        .containsExactly("web.service.consul. 0 SRV 1 1 80 web.example.com.");
  }

  @Test
  void resolvesHostNamesInItsOwnDomain() {
    catalog.instance("a", "db", 5432);
    catalog.node("c", "b.node.consul").instance("c", "behind", 81);
    for (String host : List.of("db.service.consul", "a.node.consul", "a.node.dc1.consul.")) {
      TestCatalog named = catalog.instanceAt("b", "web", 80, host);
      String name = host.endsWith(".") ? host : host + ".";

      assertThat(named.ask("web.service.consul", Type.SRV))
          .containsExactly(
              "web.service.consul. 0 SRV 1 1 80 " + name, "+ " + name + " 0 A 10.0.0.1");
      assertThat(named.ask("web.service.consul", Type.A))
          .containsExactly("web.service.consul. 0 CNAME " + name, name + " 0 A 10.0.0.1");
    }
    assertThat(catalog.ask("behind.service.consul", Type.SRV))
        .containsExactly(
            "behind.service.consul. 0 SRV 1 1 81 b.node.consul.", "+ b.node.consul. 0 A 10.0.0.2");
    catalog.instanceAt("b", "web", 80, "none.service.consul");
    assertThat(catalog.ask("web.service.consul", Type.SRV)).hasSize(1);
  }

  @Test
  void stopsAtCircularHostNames() {
    catalog.instanceAt("a", "web", 80, "web.service.consul");

    assertThat(catalog.ask("web.service.consul", Type.SRV)).hasSizeLessThan(8);
  }

  @Test
  void returnsAddressesForTxtQueries() {
    catalog.node("c", "2001:db8::1").instance("a", "web", 80).instance("c", "web", 80);

    assertThat(catalog.ask("web.service.consul", Type.TXT))
        .containsExactly(
            "web.service.consul. 0 A 10.0.0.1", "web.service.consul. 0 AAAA 2001:db8:0:0:0:0:0:1");
  }

  @Test
  void returnsTheNodeAddressOfTheRequestedFamily() {
    catalog.nodeWithAddresses("c", "10.0.0.3", Map.of("lan_ipv6", "2001:db8::27"));
    catalog.instance("c", "web", 80);

    assertThat(catalog.ask("web.service.consul", Type.A))
        .containsExactly("web.service.consul. 0 A 10.0.0.3");
    assertThat(catalog.ask("web.service.consul", Type.SRV))
        .containsExactly(
            "web.service.consul. 0 SRV 1 1 80 20010db8000000000000000000000027.addr.dc1.consul.",
            "+ 20010db8000000000000000000000027.addr.dc1.consul. 0 AAAA 2001:db8:0:0:0:0:0:27");
  }

  @Test
  void usesTheTtlOfTheLongestMatchingPrefix() {
    TestCatalog timed =
        new TestCatalog(
            "dns_config { node_ttl = \"4s\" service_ttl { web = \"1s\", \"we*\" = \"2s\", \"*\" ="
                + " \"3s\" } }");
    timed.node("a", "10.0.0.1");
    timed.instance("a", "web", 80).instance("a", "west", 80).instance("a", "db", 80);

    assertThat(timed.ask("web.service.consul", Type.A)).first().asString().contains(" 1 A");
    assertThat(timed.ask("west.service.consul", Type.A)).first().asString().contains(" 2 A");
    assertThat(timed.ask("db.service.consul", Type.A)).first().asString().contains(" 3 A");
    assertThat(timed.ask("a.node.consul", Type.A)).first().asString().contains(" 4 A");
  }

  @Test
  void omitsNodesWithAnInvalidDnsNameFromSrvAnswers() {
    catalog.node("n".repeat(64), "10.0.0.3");
    catalog.instance("n".repeat(64), "web", 80).instance("a", "web", 80);

    assertThat(catalog.ask("web.service.consul", Type.SRV)).hasSize(2);
    assertThat(catalog.ask("web.service.consul", Type.A)).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"web.service.consul", "web.service.consul.", "WEB.service.consul"})
  void usesTheNodeOfAnInstanceWhoseAddressIsItsOwnName(String address) {
    catalog.instanceAt("a", "web", 80, address);

    assertThat(catalog.ask("web.service.consul", Type.A))
        .containsExactly("web.service.consul. 0 A 10.0.0.1");
    assertThat(catalog.ask("web.service.consul", Type.SRV))
        .containsExactly(
            "web.service.consul. 0 SRV 1 1 80 a.node.dc1.consul.",
            "+ a.node.dc1.consul. 0 A 10.0.0.1");
    assertThat(catalog.ask("web.service.dc1.consul", Type.A))
        .hasSize(2)
        .last()
        .asString()
        .endsWith(" A 10.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "10.0.1.2", "m.node.consul", "example.com"})
  void addsNodeMetadataOnlyToSrvRecordsWhateverTheAddress(String address) {
    catalog.nodeWithMeta("m", "10.0.0.3", Map.of("k", "v")).instanceAt("m", "web", 80, address);

    assertThat(catalog.ask("web.service.consul", Type.SRV))
        .containsOnlyOnce("+ m.node.dc1.consul. 0 TXT \"k=v\"");
    assertThat(catalog.ask("web.service.consul", Type.ANY))
        .isNotEmpty()
        .noneMatch(line -> line.contains("TXT"));
  }

  @Test
  void completesAnExternalTargetThatHasNodeMetadata() {
    catalog
        .nodeWithMeta("m", "10.0.0.3", Map.of("k", "v"))
        .instanceAt("m", "web", 80, "example.com");
    Name target = Name.fromConstantString("example.com.");
    var address = new ARecord(target, DClass.IN, 0, new byte[] {10, 0, 0, 9});

    Answer answer = catalog.look("web.service.consul", Type.SRV).orElseThrow();

    assertThat(answer.choices().getFirst().externalTarget(Zone.of(catalog.config())))
        .contains(target);
    assertThat(answer.choices().getFirst().completed(List.of(address)).extras())
        .map(TestCatalog::text)
        .containsExactly("example.com. 0 A 10.0.0.9", "m.node.dc1.consul. 0 TXT \"k=v\"");
  }

  /// Each alias leads to all instances again: 200^4 steps without a bound.
  @Test
  void stopsResolvingAliasesThatMultiply() {
    for (int i = 0; i < 200; i++) {
      catalog.instance(
          Service.of("b", "loop" + i, "loop", 1)
              .withAddress(new Service.Address("t" + i + ".loop.service.consul", 1))
              .toBuilder()
              .tags(IntStream.range(0, 200).mapToObj(tag -> "t" + tag).toList())
              .build());
    }

    assertThat(catalog.look("loop.service.consul", Type.A).orElseThrow().choices()).hasSize(200);
  }

  @Test
  void repeatsTheMetadataOfANodeForALimitedNumberOfInstances() {
    catalog.nodeWithMeta("c", "10.0.0.3", Map.of("long", "x".repeat(10_000)));
    for (int port = 1; port <= 1000; port++) {
      catalog.instance("c", "web", port);
    }

    var choices = catalog.look("web.service.consul", Type.SRV).orElseThrow().choices();

    assertThat(choices).hasSize(1000);
    assertThat(choices.stream().filter(choice -> choice.extras().size() > 1).count())
        .isBetween(1L, 300L);
  }
}
