package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.config.definition.Definitions;
import org.consulkv.config.definition.Sidecar.SidecarPorts;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SidecarTest {
  private static final String WEB =
      """
      {"Name": "web", "ID": "web1", "Port": 80, "Tags": ["a"], "Meta": {"m": "1"},
       "Connect": {"SidecarService": {}}}
      """;

  private final SimulatedAgent agent = new SimulatedAgent().started();

  private static String service(String name, String sidecar) {
    return "{\"Name\": \"%s\", \"Port\": 1, \"Connect\": {\"SidecarService\": %s}}"
        .formatted(name, sidecar);
  }

  private Service sidecar(String id) {
    return agent.state.service(id + "-sidecar-proxy").orElseThrow().service();
  }

  @Test
  void takesDefaultsFromItsService() {
    agent.service(WEB);

    Service sidecar = sidecar("web1");
    assertThat(sidecar.name()).isEqualTo("web-sidecar-proxy");
    assertThat(sidecar.kind()).isEqualTo(Service.PROXY);
    assertThat(sidecar.port()).isEqualTo(21_000);
    assertThat(sidecar.tags()).containsExactly("a");
    assertThat(sidecar.meta()).containsExactly(Map.entry("m", "1"));
    Proxy proxy = sidecar.mesh().proxy();
    assertThat(proxy.destinationServiceName()).isEqualTo("web");
    assertThat(proxy.destinationServiceId()).isEqualTo("web1");
    assertThat(proxy.localServiceAddress()).isEqualTo("127.0.0.1");
    assertThat(proxy.localServicePort()).isEqualTo(80);
    assertThat(agent.state.checksOf(sidecar.id()).stream().map(LocalCheck::definition))
        .extracting(it -> it.probe().tcp(), it -> it.probe().alias().serviceId())
        .containsExactly(
            org.assertj.core.api.Assertions.tuple("127.0.0.1:21000", ""),
            org.assertj.core.api.Assertions.tuple("", "web1"));
  }

  @Test
  void keepsExplicitSettings() {
    agent.service(
        service(
            "web",
            """
            {"Name": "front", "Port": 5, "Address": "::1", "Tags": ["b"],
             "Proxy": {"LocalServicePort": 8080, "LocalServiceAddress": "10.0.0.1"}}
            """));

    Service sidecar = sidecar("web");
    assertThat(sidecar.name()).isEqualTo("front");
    assertThat(sidecar.tags()).containsExactly("b");
    assertThat(sidecar.mesh().proxy().localServicePort()).isEqualTo(8080);
    assertThat(sidecar.mesh().proxy().localServiceAddress()).isEqualTo("10.0.0.1");
    assertThat(agent.state.check("service:web-sidecar-proxy:1").orElseThrow().definition())
        .extracting(it -> it.probe().tcp())
        .isEqualTo("[::1]:5");
  }

  @Test
  void usesTheSocketOfItsService() {
    agent.service(
        "{\"Name\": \"web\", \"SocketPath\": \"/run/web\", \"Connect\": {\"SidecarService\": {}}}");

    Proxy proxy = sidecar("web").mesh().proxy();
    assertThat(proxy.localServiceSocketPath()).isEqualTo("/run/web");
    assertThat(proxy.localServiceAddress()).isEmpty();
  }

  @Test
  void changesNothingWhenItIsRegisteredAgain() {
    agent.service(WEB);
    agent.time.advance(Duration.ofSeconds(1));
    List<Service> before = agent.catalogServices();
    assertThat(before).hasSize(2);

    agent.service(service("db", "{}"));
    agent.service(WEB);
    agent.time.advance(Duration.ofSeconds(1));

    assertThat(sidecar("db").port()).isEqualTo(21_001);
    assertThat(agent.catalogServices()).containsAll(before);
  }

  @Test
  void isRemovedWithItsService() {
    agent.service(WEB);
    agent.registrations.deregisterService("web1");
    agent.time.advance(Duration.ofSeconds(1));

    assertThat(agent.state.services()).isEmpty();
    assertThat(agent.state.checks()).isEmpty();
    assertThat(agent.catalogServices()).isEmpty();
  }

  @Test
  void staysWhenItsServiceIsRegisteredWithoutIt() {
    agent.service(WEB);
    agent.service("{\"Name\": \"web\", \"ID\": \"web1\", \"Port\": 80}");

    assertThat(agent.state.services())
        .extracting(LocalService::id)
        .containsExactly("web1", "web1-sidecar-proxy");
  }

  @Test
  void isNotAnUnrelatedServiceWithItsId() {
    agent.service("{\"Name\": \"web\"}");
    agent.service("{\"Name\": \"own\", \"ID\": \"web-sidecar-proxy\"}");
    agent.registrations.deregisterService("web");

    assertThat(agent.state.services())
        .extracting(LocalService::id)
        .containsExactly("web-sidecar-proxy");
  }

  @Test
  void reusesFreedPorts() {
    agent.registrations.reload(new Definitions(List.of(), List.of(), new SidecarPorts(5, 6)));
    agent.service(service("a", "{}"));
    agent.service(service("b", "{}"));

    assertThatThrownBy(() -> agent.service(service("c", "{}")))
        .hasMessage(
            "Invalid SidecarService: no port is free from ports.sidecar_min_port (5) to"
                + " ports.sidecar_max_port (6)");
    assertThat(agent.state.service("c")).isEmpty();

    agent.registrations.deregisterService("a");
    agent.service(service("c", "{}"));
    assertThat(sidecar("c").port()).isEqualTo(5);
  }

  @Test
  void needsAnExplicitPortWithoutAPortRange() {
    agent.registrations.reload(new Definitions(List.of(), List.of(), new SidecarPorts(0, 0)));
    assertThatThrownBy(() -> agent.service(service("a", "{}"))).hasMessageContaining("no port");
    agent.service(service("a", "{\"Port\": 7}"));
    assertThat(sidecar("a").port()).isEqualTo(7);
  }

  @Test
  void keepsItsPortAcrossARestart(@TempDir Path directory) {
    SimulatedAgent before = withDirectory(directory);
    before.service(service("a", "{}"));
    before.service(service("b", "{\"Proxy\": {\"Config\": {\"x\": 1.5, \"y\": null}}}"));

    SimulatedAgent after = withDirectory(directory);
    after.registrations.restore(defined(service("c", "{}")), after.time);

    assertThat(after.state.services()).containsAll(before.state.services());
    assertThat(after.state.service("c-sidecar-proxy").orElseThrow().service().port())
        .isEqualTo(21_002);
    after.registrations.deregisterService("b");
    assertThat(after.state.service("b-sidecar-proxy")).isEmpty();
  }

  @Test
  void isDefinedByTheConfigurationAsLongAsItsServiceIs() {
    agent.registrations.reload(defined(service("a", "{}"), service("b", "{}")));
    agent.registrations.reload(defined(service("b", "{}")));
    assertThat(agent.state.services())
        .extracting(LocalService::id)
        .containsExactly("b", "b-sidecar-proxy");
    assertThat(sidecar("b").port()).isEqualTo(21_001);

    Definitions tooMany =
        new Definitions(
            defined(service("c", "{}"), service("d", "{}")).services(),
            List.of(),
            new SidecarPorts(9, 9));
    assertThatThrownBy(() -> agent.registrations.reload(tooMany)).hasMessageContaining("no port");
    assertThat(agent.state.services()).hasSize(2);
  }

  private static SimulatedAgent withDirectory(Path directory) {
    return new SimulatedAgent(1, Duration.ofMinutes(5), Optional.of(directory));
  }

  private static Definitions defined(String... json) {
    return new Definitions(Stream.of(json).map(SimulatedAgent::serviceOf).toList(), List.of());
  }
}
