package org.consulkv.dns.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.dns.TestCatalog;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

class SpellingTest {
  private static final String READ_ALL =
      "node_prefix \"\" { policy = \"read\" } service_prefix \"\" { policy = \"read\" } ";

  private final TestCatalog catalog = new TestCatalog();

  /// The escapes are the UTF-8 of the long s and of the Kelvin sign.
  @ParameterizedTest
  @ValueSource(strings = {"DISK", "di\\197\\191k", "dis\\226\\132\\170"})
  void aRuleAppliesToEverySpellingThatFindsTheService(String label) {
    catalog.instance(Service.of("node1", "disk", "Disk", 80));
    String question = label + ".service.consul";

    assertThat(catalog.askingWith(READ_ALL).ask(question, Type.A))
        .singleElement()
        .asString()
        .endsWith("A 127.0.0.1");
    catalog.askingWith(READ_ALL + "service \"disk\" { policy = \"deny\" }");
    assertThat(catalog.ask(question, Type.A)).contains("NXDOMAIN");
  }

  @Test
  void aZeroByteInALabelDoesNotEndTheName() {
    catalog.instance(Service.of("node1", "db", "db", 80));

    assertThat(catalog.ask("db\\000node1.service.consul", Type.A)).contains("NXDOMAIN");
  }
}
