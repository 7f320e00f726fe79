package org.consulkv.state.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.state.Indexed;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class ConnectQueriesTest {
  private final TestStore driver = new TestStore();

  @Test
  void findsProxiesAndNativeInstancesOfTheService() {
    driver.register("n1", Service.of("n1", "plain", "web", 80));
    driver.register("n1", proxy("n1", "p1", "web-proxy", "WEB"));
    driver.register("n1", proxy("n1", "p2", "other-proxy", "other"));
    driver.register(
        "n2", Service.of("n2", "own", "web", 81).withMesh(new MeshSettings(true, Proxy.NONE)));
    assertThat(ids("web")).containsExactly("p1", "own");
    assertThat(ids("web-proxy")).isEmpty();
    assertThat(CatalogQueries.connectNodes(driver.store.snapshot(), WatchSet.NONE, "web").value())
        .extracting(instance -> instance.service().id())
        .containsExactly("p1", "own");
  }

  @Test
  void ignoresTheDestinationOfServicesThatAreNotProxies() {
    Service gateway = proxy("n1", "g", "gateway", "web");
    driver.register("n1", Service.of("n1", "g", "gateway", 1).withMesh(gateway.mesh()));
    assertThat(ids("web")).isEmpty();
  }

  @Test
  void advancesTheIndexWithEveryChange() {
    driver.register("n1", proxy("n1", "a", "a-proxy", "web"));
    moves(() -> driver.register("n2", proxy("n2", "b", "b-proxy", "web")));
    moves(() -> driver.register("n1", TestStore.check("n1", "c", "a", "critical")));
    moves(() -> driver.register("n2", proxy("n2", "b", "b-proxy", "db")));
    moves(() -> driver.register("n2", proxy("n2", "b", "b-proxy", "web")));
    moves(() -> driver.apply(new Deregister("n2", "b", "")));
    moves(() -> driver.apply(new Deregister("n1", "", "")));
    assertThat(ids("web")).isEmpty();
  }

  private void moves(Runnable change) {
    long before = find("web").index();
    change.run();
    assertThat(find("web").index()).isGreaterThan(before);
  }

  private static Service proxy(String node, String id, String name, String destination) {
    Proxy proxy =
        new Proxy(
            destination, "", "", 0, "", "", 0, false, "", "", "", List.of(), EnvoySettings.NONE);
    return Service.of(node, id, name, 20_000).toBuilder()
        .kind(Service.PROXY)
        .mesh(new MeshSettings(false, proxy))
        .build();
  }

  private List<String> ids(String service) {
    return find(service).value().stream().map(found -> found.service().id()).toList();
  }

  private Indexed<List<Health>> find(String service) {
    return CatalogQueries.connectHealth(driver.store.snapshot(), WatchSet.NONE, service);
  }
}
