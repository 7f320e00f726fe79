package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.state.catalog.EnvoySettings;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MeshDefinitionTest {
  private static final String ALL_FIELDS =
      """
      service {
        kind = "connect-proxy"
        name = "web-proxy"
        port = 20000
        proxy {
          destination_service_name = "web"
          destination_service_id = "web1"
          local_service_address = "127.0.0.3"
          local_service_port = 80
          mode = "transparent"
          transparent_proxy { outbound_listener_port = 15001 dialed_directly = true }
          mesh_gateway { mode = "local" }
          config { own_key = "x" number = 1.0 nested { b = [1, true] a = {} } }
          expose { checks = true paths { path = "/m" listener_port = 9 protocol = "http" } }
          upstreams { destination_name = "db" local_bind_port = 1 config { k = "v" } }
          upstreams {
            destination_type = "prepared_query"
            destination_name = "q"
            datacenter = "dc2"
            local_bind_socket_path = "/run/q"
            local_bind_socket_mode = "0600"
            mesh_gateway { mode = "remote" }
          }
        }
      }
      """;

  private static ServiceDefinition service(String file) {
    return ConfigLoader.check(
            new ConfigInput(true, List.of(), Optional.empty(), List.of(file), List.of()))
        .config()
        .definitions()
        .services()
        .getFirst();
  }

  @Test
  void readsEveryFieldOfAProxy() {
    assertThat(service(ALL_FIELDS).service().mesh())
        .isEqualTo(
            new MeshSettings(
                false,
                new Proxy(
                    "web",
                    "web1",
                    "127.0.0.3",
                    80,
                    "",
                    "transparent",
                    15_001,
                    true,
                    "local",
                    "{\"nested\":{\"a\":{},\"b\":[1,true]},\"number\":1,\"own_key\":\"x\"}",
                    "{\"Checks\":true,\"Paths\":[{\"ListenerPort\":9,\"Path\":\"/m\","
                        + "\"Protocol\":\"http\"}]}",
                    List.of(
                        new Upstream("service", "db", "", "", 1, "", "", "", "{\"k\":\"v\"}"),
                        new Upstream(
                            "prepared_query", "q", "dc2", "", 0, "/run/q", "0600", "remote", "")),
                    EnvoySettings.NONE)));
  }

  @Test
  void readsTheSettingsForEnvoy() {
    String file =
        ALL_FIELDS.replace(
            "local_service_port = 80",
            """
            mutual_tls_mode = "strict"
            access_logs { enabled = true type = "file" path = "/log" json_format = "{}" }
            envoy_extensions { name = "builtin/lua" required = true arguments { n = 1 } }
            """);

    assertThat(service(file).service().mesh().proxy().envoy())
        .isEqualTo(
            new EnvoySettings(
                "strict",
                new EnvoySettings.AccessLogs(true, false, "file", "/log", "{}", ""),
                List.of(new EnvoySettings.Extension("builtin/lua", true, "{\"n\":1}", "", ""))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "connect { sidecar_service {} }",
        "connect = { sidecar_service = {} }",
        "connect { sidecar_service = [{}] }",
        "Connect { SidecarService {} }",
        "connect { native = false sidecar_service { port = 0 tags = [] } }",
      })
  void readsASidecarWithoutAnyField(String connect) {
    assertThat(service("service { name = \"web\" " + connect + " }").sidecar()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "{}", "{\"native\": null}", "{\"sidecar_service\": null}"})
  void readsNoSidecarWhereNoneIsGiven(String connect) {
    ServiceDefinition web =
        service("{\"service\": {\"name\": \"web\", \"connect\": " + connect + "}}");
    assertThat(web.sidecar()).isEmpty();
    assertThat(web.service().mesh()).isEqualTo(MeshSettings.NONE);
  }

  @Test
  void acceptsTheFieldNamesOfTheApi() {
    ServiceDefinition proxy =
        service(
            """
            {"Service": {"Name": "p", "Kind": "connect-proxy", "SocketPath": "/s",
              "EnableTagOverride": true, "Proxy": {"DestinationServiceName": "web",
                "Upstreams": [{"DestinationName": "db", "LocalBindPort": 1}]}}}
            """);
    assertThat(proxy.service().enableTagOverride()).isTrue();
    assertThat(proxy.service().mesh().proxy().upstreams()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "proxy { frob = 1 } | invalid config key service[0].proxy.frob",
        "kind = \"connect-proxy\" port = 1 | Proxy.DestinationServiceName must be non-empty",
        "kind = \"mesh-gateway\" | Port must be non-zero for a mesh-gateway",
        "kind = \"mesh-gateway\" port = 1 connect { sidecar_service {} } | a mesh-gateway has none",
        "connect { sidecar_service { id = \"x\" } } | Invalid SidecarService: ID cannot be set",
        "connect { sidecar_service {} sidecar_service {} } | can be given only once",
        "connect { sidecar_service { connect { native = true } } } | cannot also be Connect Native",
        "connect { sidecar_service { connect { sidecar_service {} } } } | nested SidecarService",
      })
  void refusesInvalidDefinitions(String fields, String why) {
    assertThatThrownBy(() -> service("service { name = \"web\" " + fields + " }"))
        .hasMessageContaining(why);
  }
}
