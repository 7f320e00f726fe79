package org.consulkv.dns.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.consulkv.dns.TestCatalog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

class NodeAnswersTest {
  private static final String SOA =
      "- consul. 0 SOA ns.consul. hostmaster.consul. 7 3600 600 86400 0";

  private final TestCatalog catalog = new TestCatalog();

  @Test
  void returnsTheAddress() {
    catalog.node("web1", "10.0.0.1").node("web6", "2001:db8::1");

    assertThat(catalog.ask("web1.node.consul", Type.A))
        .containsExactly("web1.node.consul. 0 A 10.0.0.1");
    assertThat(catalog.ask("web1.node.dc1.consul", Type.ANY))
        .containsExactly("web1.node.dc1.consul. 0 A 10.0.0.1");
    assertThat(catalog.ask("web6.node.consul", Type.AAAA))
        .containsExactly("web6.node.consul. 0 AAAA 2001:db8:0:0:0:0:0:1");
  }

  @Test
  void ignoresCaseAndRepeatsItInTheAnswer() {
    catalog.node("web1", "10.0.0.1");

    assertThat(catalog.ask("WEB1.Node.CONSUL", Type.A))
        .containsExactly("WEB1.Node.CONSUL. 0 A 10.0.0.1");
  }

  @Test
  void findsNodesWithDotsInTheirName() {
    catalog.node("web1.rack2", "10.0.0.1");

    assertThat(catalog.ask("web1.rack2.node.consul", Type.A))
        .containsExactly("web1.rack2.node.consul. 0 A 10.0.0.1");
  }

  @Test
  void answersWithoutRecordsForTheOtherAddressFamily() {
    catalog.node("web1", "10.0.0.1");

    assertThat(catalog.ask("web1.node.consul", Type.AAAA)).isEmpty();
    assertThat(catalog.ask("web1.node.consul", Type.MX)).isEmpty();
  }

  @Test
  void returnsATaggedAddressOfTheOtherFamily() {
    catalog.nodeWithAddresses("web1", "10.0.0.1", Map.of("lan_ipv6", "2001:db8::27"));

    assertThat(catalog.ask("web1.node.consul", Type.A))
        .containsExactly("web1.node.consul. 0 A 10.0.0.1");
    assertThat(catalog.ask("web1.node.consul", Type.AAAA))
        .containsExactly("web1.node.consul. 0 AAAA 2001:db8:0:0:0:0:0:27");
  }

  @Test
  void answersThatUnknownNodesAndDatacentersDoNotExist() {
    catalog.node("web1", "10.0.0.1");

    assertThat(catalog.ask("web1.node.dc9.consul", Type.A)).containsExactly("NXDOMAIN", SOA);
    assertThat(catalog.ask("web2.node.consul", Type.A)).containsExactly("NXDOMAIN", SOA);
    assertThat(catalog.ask("web1.node.dc1.more.consul", Type.A)).containsExactly("NXDOMAIN", SOA);
  }

  @Test
  void returnsMetadataAsTxtRecords() {
    catalog.nodeWithMeta("web1", "10.0.0.1", Map.of("rack", "r2", "rfc1035-note", "plain = text"));

    assertThat(catalog.ask("web1.node.consul", Type.TXT))
        .containsExactly(
            "web1.node.consul. 0 TXT \"rack=r2\"", "web1.node.consul. 0 TXT \"plain = text\"");
    assertThat(catalog.ask("web1.node.consul", Type.A))
        .containsExactly(
            "web1.node.consul. 0 A 10.0.0.1",
            "+ web1.node.consul. 0 TXT \"rack=r2\"",
            "+ web1.node.consul. 0 TXT \"plain = text\"");
  }

  @Test
  void splitsLongMetadataIntoStrings() {
    catalog.nodeWithMeta("web1", "10.0.0.1", Map.of("k", "v".repeat(300)));

    assertThat(catalog.ask("web1.node.consul", Type.TXT))
        .containsExactly(
            "web1.node.consul. 0 TXT \"k=" + "v".repeat(253) + "\" \"" + "v".repeat(47) + "\"");
  }

  @Test
  void omitsAdditionalMetadataIfConfigured() {
    TestCatalog quiet = new TestCatalog("dns_config { enable_additional_node_meta_txt = false }");
    quiet.nodeWithMeta("web1", "10.0.0.1", Map.of("rack", "r2"));

    assertThat(quiet.ask("web1.node.consul", Type.A))
        .containsExactly("web1.node.consul. 0 A 10.0.0.1");
  }

  @Test
  void returnsAnAliasIfTheAddressIsAHostName() {
    catalog.node("web1", "web1.example.com").node("web2", "web3.node.consul");
    catalog.node("web3", "10.0.0.3");

    assertThat(catalog.ask("web1.node.consul", Type.A))
        .containsExactly("web1.node.consul. 0 CNAME web1.example.com.");
    assertThat(catalog.ask("web2.node.consul", Type.A))
        .containsExactly(
            "web2.node.consul. 0 CNAME web3.node.consul.", "web3.node.consul. 0 A 10.0.0.3");
  }

  @Test
  void stopsAtCircularAliases() {
    catalog.node("web1", "web2.node.consul").node("web2", "web1.node.consul");

    assertThat(catalog.ask("web1.node.consul", Type.A)).hasSizeLessThan(10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"8b2e5c7a", "8B2E5C7A-1111", "8b2e5c7a-1111-2222-3333-444455556666"})
  void findsAReadableNodeByItsIdUnlessAnotherHasThatName(String id) {
    String name = id + ".node.consul";

    assertThat(catalog.ask(name, Type.A)).startsWith(name + ". 0 A 127.0.0.1");
    catalog.askingWith("node_prefix \"8\" { policy = \"read\" }");
    assertThat(catalog.ask(name, Type.A)).containsExactly("NXDOMAIN", SOA);
    catalog.node(id, "10.0.0.1");
    assertThat(catalog.ask(name, Type.A)).containsExactly(name + ". 0 A 10.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(ints = {Type.SRV, Type.MX, Type.CNAME})
  void omitsMetadataForTypesThatNodesDoNotHave(int type) {
    catalog.nodeWithMeta("web1", "10.0.0.1", Map.of("rack", "r2"));

    assertThat(catalog.ask("web1.node.consul", type)).isEmpty();
  }
}
