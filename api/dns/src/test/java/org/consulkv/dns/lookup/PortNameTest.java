package org.consulkv.dns.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.dns.TestCatalog;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

class PortNameTest {
  private final TestCatalog catalog = new TestCatalog();

  @BeforeEach
  void register() {
    catalog.instance(
        TestCatalog.at("node1", "web", 80, "10.0.0.8", List.of("v1"), Service.Weights.EQUAL)
            .toBuilder()
            .ports(
                List.of(
                    new Service.NamedPort("http", 80, true),
                    new Service.NamedPort("GRPC", 90, false),
                    new Service.NamedPort("query", 90, false)))
            .build());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "web.service.grpc.port",
        "v1.web.service.grpc.port",
        "web.service.query.port",
        "web.service.grpc.port.dc1.dc",
        "web.service.dc1.dc.grpc.port",
        "web.service.dc1.grpc.port",
        "_web._tcp.service.grpc.port",
        "_web._v1.grpc.port"
      })
  void answersWithTheNamedPort(String name) {
    assertThat(catalog.ask(name + ".consul", Type.SRV).getFirst()).contains("SRV 1 1 90 ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "web.service",
        "web.service.http.port",
        "_web._tcp.dc1.dc",
        "web.service.default.ns.default.ap.dc1.dc"
      })
  void answersWithTheDefaultPort(String name) {
    assertThat(catalog.ask(name + ".consul", Type.SRV).getFirst()).contains("SRV 1 1 80 ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "web.service.other.port",
        "web.service.http.port.grpc.port",
        "node1.node.http.port",
        "web.service.team.ns",
        "web.service.team.ap",
        "web.service.east.peer"
      })
  void knowsNoOtherPortOrScope(String name) {
    assertThat(catalog.ask(name + ".consul", Type.SRV)).contains("NXDOMAIN");
  }

  @Test
  void omitsTheAddressesOfInstancesWithoutThePort() {
    catalog.instance(
        TestCatalog.at("node1", "web", 81, "10.0.0.9", List.of(), Service.Weights.EQUAL));
    assertThat(catalog.ask("web.service.grpc.port.consul", Type.A))
        .containsExactly("web.service.grpc.port.consul. 0 A 10.0.0.8");
  }
}
