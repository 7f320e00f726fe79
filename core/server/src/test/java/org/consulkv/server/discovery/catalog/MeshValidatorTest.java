package org.consulkv.server.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.state.catalog.EnvoySettings;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeshValidatorTest {
  @Test
  void acceptsAProxyWithADestinationAndAPort() {
    assertThat(errors(20_000, false, "db")).isEmpty();
  }

  @Test
  void reportsEverythingThatIsWrongAtOnce() {
    assertThat(errors(0, true, ""))
        .containsExactly(
            "Proxy.DestinationServiceName must be non-empty for Connect proxy services",
            "Port or SocketPath must be set for a Connect proxy",
            "A Proxy cannot also be Connect Native, only typical services");
    assertThat(errors(1, false, "*"))
        .containsExactly(
            "Proxy.DestinationServiceName must not be a wildcard for Connect proxy services");
  }

  @Test
  void refusesUpstreamsThatShareAListener() {
    assertThat(errors(1, false, "db", upstream("a", "", 5, ""), upstream("b", "127.0.0.1", 5, "")))
        .singleElement()
        .asString()
        .endsWith("\"127.0.0.1:5\" is specified twice");
    assertThat(errors(1, false, "db", upstream("a", "", 0, "/s"), upstream("b", "", 0, "/s")))
        .singleElement()
        .asString()
        .endsWith("\"/s\" is specified twice");
  }

  @Test
  void acceptsUpstreamsWithDifferentListeners() {
    Upstream[] upstreams = {
      upstream("a", "", 5, ""),
      upstream("a", "127.0.0.2", 5, ""),
      upstream("a", "", 6, ""),
      upstream("b", "", 0, "/s")
    };
    assertThat(errors(1, false, "db", upstreams)).isEmpty();
  }

  @Test
  void refusesUpstreamsThatNobodyCanReach() {
    assertThat(errors(1, false, "db", upstream("a", "", 0, ""), upstream("*", "", 1, "")))
        .containsExactly(
            "upstream local bind port or local socket path must be defined and nonzero",
            "upstream destination name cannot be a wildcard");
  }

  @ParameterizedTest
  @CsvSource({
    "mesh-gateway, 0, Port must be non-zero for a mesh-gateway",
    "mesh-gateway, 443,",
    "terminating-gateway, 0, Port must be non-zero for a terminating-gateway",
    "terminating-gateway, 443,",
    "ingress-gateway, 0,",
    "Connect-Proxy, 1, Kind must be lowercase: \"connect-proxy\"",
    "MESH-GATEWAY, 1, Kind must be lowercase: \"mesh-gateway\"",
    "frob, 0,",
  })
  void requiresAPortOfGatewaysThatHaveNoListenersOfTheirOwn(
      String kind, int port, @Nullable String error) {
    Service gateway = Service.of("n", "g", "g", port).toBuilder().kind(kind).build();
    assertThat(MeshValidator.errors(gateway)).isEqualTo(error == null ? List.of() : List.of(error));
  }

  @Test
  void refusesAGatewayThatIsAProxyAsWell() {
    Proxy proxy =
        new Proxy("db", "", "", 0, "", "", 0, false, "", "", "", List.of(), EnvoySettings.NONE);
    Service gateway =
        Service.of("n", "g", "g", 1).toBuilder()
            .kind("ingress-gateway")
            .mesh(new MeshSettings(true, proxy))
            .build();
    assertThat(MeshValidator.errors(gateway)).hasSize(2);
  }

  private static List<String> errors(
      int port, boolean connectNative, String destination, Upstream... upstreams) {
    Proxy proxy =
        new Proxy(
            destination,
            "",
            "",
            0,
            "",
            "",
            0,
            false,
            "",
            "",
            "",
            List.of(upstreams),
            EnvoySettings.NONE);
    return MeshValidator.errors(
        Service.of("n", "p", "p", port).toBuilder()
            .kind(Service.PROXY)
            .mesh(new MeshSettings(connectNative, proxy))
            .build());
  }

  private static Upstream upstream(String name, String address, int port, String socket) {
    return new Upstream("", name, "", address, port, socket, "", "", "");
  }
}
