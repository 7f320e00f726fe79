package org.consulkv.dns.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.dns.TestCatalog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

/// Entries that the agent's token may not read do not exist in DNS.
class LookupPermissionsTest {
  private final TestCatalog catalog =
      new TestCatalog()
          .node("n1", "10.0.0.1")
          .node("n2", "10.0.0.2")
          .instance("n1", "web", 80)
          .instance("n2", "web", 80)
          .instanceAt("n1", "db", 5432, "10.0.0.3");

  private String ask(String name, int type) {
    return catalog.ask(name, type).toString();
  }

  @Test
  void hidesEverythingWithoutRules() {
    catalog.askingWith("");
    assertThat(ask("n1.node.consul", Type.A)).contains("NXDOMAIN");
    assertThat(ask("web.service.consul", Type.A)).contains("NXDOMAIN");
    assertThat(ask("web.service.consul", Type.SRV)).contains("NXDOMAIN");
    assertThat(catalog.ask("consul", Type.NS)).isEmpty();
    assertThat(catalog.look("1.0.0.10.in-addr.arpa", Type.PTR)).isEmpty();
  }

  private boolean isRestricted(String name, int type) {
    return catalog.look(name, type).orElseThrow().restricted();
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "service", "connect", "ingress", "query"})
  void marksAnEmptyAnswerAsRestrictedWhetherOrNotTheNameExists(String kind) {
    assertThat(isRestricted("absent." + kind + ".consul", Type.A)).isFalse();
    catalog.askingWith("service \"absent\" { policy = \"read\" }");
    for (String name : List.of("n1", "web", "absent")) {
      assertThat(isRestricted(name + "." + kind + ".consul", Type.A)).isTrue();
    }
  }

  @Test
  void marksNoAnswerThatAnotherTokenWouldNotChange() {
    catalog.askingWith(
        "node_prefix \"\" { policy = \"read\" } service \"web\" { policy = \"read\" }");
    assertThat(isRestricted("consul", Type.NS)).isTrue();
    assertThat(isRestricted("web.service.consul", Type.A)).isFalse();
    assertThat(isRestricted("web.service.consul", Type.AAAA)).isFalse();
    assertThat(isRestricted("absent.node.consul", Type.A)).isFalse();
    assertThat(isRestricted("web.service.nowhere.consul", Type.A)).isFalse();
    assertThat(isRestricted("web.consul", Type.A)).isFalse();
  }

  @Test
  void needsPermissionForTheServiceAndItsNode() {
    catalog.askingWith("service \"web\" { policy = \"read\" }");
    assertThat(ask("web.service.consul", Type.A)).contains("NXDOMAIN");
    catalog.askingWith("service \"web\" { policy = \"read\" } node \"n2\" { policy = \"read\" }");
    assertThat(catalog.ask("web.service.consul", Type.A))
        .containsExactly("web.service.consul. 0 A 10.0.0.2");
    assertThat(ask("db.service.consul", Type.A)).contains("NXDOMAIN");
    assertThat(ask("n1.node.consul", Type.A)).contains("NXDOMAIN");
    assertThat(catalog.look("2.0.0.10.in-addr.arpa", Type.PTR)).isPresent();
    assertThat(catalog.look("1.0.0.10.in-addr.arpa", Type.PTR)).isEmpty();
    assertThat(catalog.look("3.0.0.10.in-addr.arpa", Type.PTR)).isEmpty();
  }
}
