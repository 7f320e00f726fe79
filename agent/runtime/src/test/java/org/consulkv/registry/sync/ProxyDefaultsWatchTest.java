package org.consulkv.registry.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.consulkv.registry.local.SimulatedAgent;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.testkit.time.SeededRandomSource;
import org.junit.jupiter.api.Test;

class ProxyDefaultsWatchTest {
  private static final String WEB =
      "{\"Name\": \"web\", \"Port\": 1, \"Connect\": {\"SidecarService\": {}}}";

  private final SimulatedAgent agent = new SimulatedAgent().started();
  private final ProxyDefaultsWatch watch =
      new ProxyDefaultsWatch(
          agent.catalog,
          agent.time,
          new SeededRandomSource(3),
          Runnable::run,
          agent.registrations::defaults);

  private static ConfigEntry defaults(String service, String protocol) {
    return ConfigEntry.of(
        "service-defaults", service, new Fields(Map.of("Protocol", new Text(protocol))));
  }

  private String config() {
    agent.time.advance(Duration.ofSeconds(2));
    Service local = agent.state.service("web-sidecar-proxy").orElseThrow().service();
    assertThat(agent.catalogServices()).extracting(Service::mesh).contains(local.mesh());
    return local.mesh().proxy().config();
  }

  @Test
  void keepsTheProxiesOfTheAgentAndTheCatalogUpToDate() {
    agent.registrations.onProxy(watch::start);
    agent.service(WEB);
    assertThat(config()).isEmpty();

    agent.server.writes().propose(new ConfigCommand.Set(defaults("web", "http"))).join();
    assertThat(config()).isEqualTo("{\"protocol\":\"http\"}");

    agent.service(WEB);
    assertThat(config()).isEqualTo("{\"protocol\":\"http\"}");

    agent.server.writes().propose(new ConfigCommand.Delete("service-defaults", "web")).join();
    assertThat(config()).isEmpty();
  }

  @Test
  void updatesProxiesThatWereRegisteredBefore() {
    agent.server.writes().propose(new ConfigCommand.Set(defaults("web", "grpc"))).join();
    agent.service(WEB);
    assertThat(config()).isEmpty();
    agent.registrations.onProxy(watch::start);
    assertThat(config()).isEqualTo("{\"protocol\":\"grpc\"}");
  }
}
