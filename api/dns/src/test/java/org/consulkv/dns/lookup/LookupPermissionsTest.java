package org.consulkv.dns.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.dns.TestCatalog;
import org.junit.jupiter.api.Test;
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
