package org.consulkv.http.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.consulkv.server.discovery.catalog.CatalogBody;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

class ProxyJsonTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  @Test
  void returnsEveryFieldAsItWasRegistered() throws Exception {
    JsonNode given =
        MAPPER.readTree(
            """
            {"DestinationServiceName": "db", "DestinationServiceID": "db1",
             "LocalServiceAddress": "127.0.0.3", "LocalServicePort": 5432,
             "LocalServiceSocketPath": "/run/db", "Mode": "transparent",
             "MutualTLSMode": "permissive",
             "AccessLogs": {"Enabled": true, "DisableListenerLogs": true, "Type": "file",
               "Path": "/log", "JSONFormat": "{}", "TextFormat": "t"},
             "EnvoyExtensions": [{"Name": "builtin/lua", "Required": true, "Arguments": {"a": 1},
               "ConsulVersion": ">= 1.16", "EnvoyVersion": ""}],
             "TransparentProxy": {"OutboundListenerPort": 15001, "DialedDirectly": true},
             "Config": {"n": 1.5, "deep": {"list": [1, null, "x"]}},
             "MeshGateway": {"Mode": "remote"},
             "Expose": {"Checks": true, "Paths": [{"Path": "/metrics", "ListenerPort": 9}]},
             "Upstreams": [
               {"DestinationType": "prepared_query", "DestinationName": "q", "Datacenter": "dc2",
                "LocalBindAddress": "127.0.0.2", "LocalBindPort": 9191,
                "LocalBindSocketPath": "/run/q", "LocalBindSocketMode": "0600",
                "Config": {"a": {"b": 2}}, "MeshGateway": {"Mode": "none"}}]}
            """);
    assertThat(written("{\"Service\": \"p\", \"Proxy\": " + given + "}").get("Proxy"))
        .isEqualTo(given);
  }

  @Test
  void returnsAnEmptyProxyForAServiceOutsideTheMesh() throws Exception {
    JsonNode service = written("{\"Service\": \"web\", \"Proxy\": null, \"Connect\": {}}");
    assertThat(service.get("Proxy"))
        .isEqualTo(MAPPER.readTree("{\"Mode\": \"\", \"MeshGateway\": {}, \"Expose\": {}}"));
    assertThat(service.get("Connect")).isEmpty();
  }

  @Test
  void returnsThatAServiceIsNative() throws Exception {
    JsonNode service = written("{\"Service\": \"web\", \"Connect\": {\"Native\": true}}");
    assertThat(service.get("Connect")).isEqualTo(MAPPER.readTree("{\"Native\": true}"));
  }

  @Test
  void refusesFieldsThatAProxyDoesNotHave() {
    assertThatThrownBy(() -> written("{\"Service\": \"p\", \"Proxy\": {\"Frob\": 1}}"))
        .isInstanceOf(JsonDecodeException.class)
        .hasMessage(
            "json: unknown field \"Frob\"; expected AccessLogs, Config, DestinationServiceID,"
                + " DestinationServiceName, EnvoyExtensions, Expose, LocalServiceAddress,"
                + " LocalServicePort, LocalServiceSocketPath, MeshGateway, Mode, MutualTLSMode,"
                + " TransparentProxy or Upstreams");
    assertThatThrownBy(() -> written("{\"Service\": \"p\", \"Proxy\": {\"Config\": [1]}}"))
        .isInstanceOf(JsonDecodeException.class);
  }

  /// The catalog's response for a service that was registered with this body.
  private static ObjectNode written(String body) throws Exception {
    JsonObject fields = JsonObject.of(MAPPER.readTree(body));
    Service service = CatalogBody.service(fields, "n1");
    byte[] json = Json.bytes(true, out -> CatalogJson.SERVICE.write(out, service));
    return (ObjectNode) MAPPER.readTree(json);
  }
}
