package org.consulkv.dns.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.dns.TestCatalog;
import org.consulkv.state.catalog.EnvoySettings;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Type;

class ConnectNameTest {
  private final TestCatalog catalog = new TestCatalog();

  @Test
  void returnsOnlyInstancesInTheServiceMesh() {
    Service service =
        TestCatalog.at("node1", "web", 80, "10.0.0.8", List.of(), Service.Weights.EQUAL);
    catalog.instance(service);
    assertThat(catalog.ask("web.connect.consul", Type.A)).contains("NXDOMAIN");
    catalog.instance(service.withMesh(new MeshSettings(true, Proxy.NONE)));
    assertThat(catalog.ask("web.connect.consul", Type.A))
        .containsExactly("web.connect.consul. 0 A 10.0.0.8");
    assertThat(catalog.ask("web.connect.dc1.consul", Type.A))
        .containsExactly("web.connect.dc1.consul. 0 A 10.0.0.8");
    assertThat(catalog.ask("a.web.connect.consul", Type.A)).contains("NXDOMAIN");
  }

  @Test
  void appliesARuleToEverySpellingOfTheDestination() {
    Proxy proxy =
        new Proxy("DB", "", "", 0, "", "", 0, false, "", "", "", List.of(), EnvoySettings.NONE);
    catalog.instance(
        Service.of("node1", "px", "px", 80).toBuilder()
            .kind(Service.PROXY)
            .mesh(new MeshSettings(false, proxy))
            .build());
    String rules = "node \"node1\" { policy = \"read\" } service_prefix \"\" { policy = \"read\" }";
    assertThat(catalog.askingWith(rules).ask("db.connect.consul", Type.A))
        .containsExactly("db.connect.consul. 0 A 127.0.0.1");
    catalog.askingWith(rules + " service \"DB\" { policy = \"deny\" }");
    assertThat(catalog.ask("db.connect.consul", Type.A)).contains("NXDOMAIN");
  }

  @Test
  void returnsProxiesOnlyToCallersThatMayReadTheirDestination() {
    Proxy proxy =
        new Proxy("db", "", "", 0, "", "", 0, false, "", "", "", List.of(), EnvoySettings.NONE);
    catalog.instance(
        Service.of("node1", "px", "px", 80).toBuilder()
            .kind(Service.PROXY)
            .mesh(new MeshSettings(false, proxy))
            .build());
    String rules = "node \"node1\" { policy = \"read\" } service \"px\" { policy = \"read\" }";
    assertThat(catalog.askingWith(rules).ask("db.connect.consul", Type.A)).contains("NXDOMAIN");
    catalog.askingWith(rules + " service \"db\" { policy = \"read\" }");
    assertThat(catalog.ask("db.connect.consul", Type.A))
        .containsExactly("db.connect.consul. 0 A 127.0.0.1");
  }

  @Test
  void omitsCriticalInstances() {
    catalog.instance(
        TestCatalog.at("node1", "web", 80, "10.0.0.8", List.of(), Service.Weights.EQUAL)
            .withMesh(new MeshSettings(true, Proxy.NONE)));
    catalog.check("node1", "web", 80, "critical");
    assertThat(catalog.ask("web.connect.consul", Type.A)).contains("NXDOMAIN");
  }
}
