package org.consulkv.config.definition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.mesh.configentry.ConfigEntries;
import org.consulkv.server.format.json.SyntaxFields;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigTree;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyDefaultsTest {
  private static final String PROXY =
      "{\"Name\":\"p\",\"Kind\":\"connect-proxy\",\"Port\":1,\"Proxy\":{"
          + "\"DestinationServiceName\":\"web\"%s}}";

  private static Service service(String json) throws Exception {
    return ServiceDefinitionReader.read(new SyntaxFields(JsonSyntaxParser.parse(json))).service();
  }

  private static ProxyDefaults defaults(String... entries) throws Exception {
    List<ConfigEntry> parsed = new ArrayList<>();
    for (String entry : entries) {
      parsed.add(
          ConfigEntries.parse((Fields) ConfigTree.of(JsonSyntaxParser.parse(entry).plain())));
    }
    return ProxyDefaults.of(parsed);
  }

  private static final String GLOBAL =
      """
      {"Kind":"proxy-defaults","Name":"global","Mode":"direct","MeshGateway":{"Mode":"remote"},
       "Config":{"protocol":"tcp","a":1,"b":{"c":[null,1.5]}}}
      """;
  private static final String WEB =
      """
      {"Kind":"service-defaults","Name":"Web","Protocol":"http","MeshGateway":{"Mode":"local"},
       "Expose":{"Checks":true}}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          `` | {"a":1,"b":{"c":[null,1.5]},"protocol":"http"} | local | {"Checks":true}
          ,"Config":{"a":null,"d":2},"MeshGateway":{"Mode":"none"} | {"a":null,"b":{"c":[null,1.5]},"d":2,"protocol":"http"} | none | {"Checks":true}
          ,"Config":{"protocol":"grpc"},"Expose":{"Paths":[{"Path":"/"}]} | {"a":1,"b":{"c":[null,1.5]},"protocol":"grpc"} | local | {"Paths":[{"Path":"/"}]}
          """)
  void haveLowerPrecedenceThanTheProxyItself(
      String own, String config, String gateway, String expose) throws Exception {
    Service given = service(PROXY.formatted(own));
    Proxy proxy = defaults(GLOBAL, WEB).applyTo(given).mesh().proxy();
    assertThat(proxy.config()).isEqualTo(config);
    assertThat(proxy.meshGateway()).isEqualTo(gateway);
    assertThat(proxy.expose()).isEqualTo(expose);
    assertThat(proxy.mode()).isEqualTo("direct");
  }

  @Test
  void changeNothingWithoutEntriesOrForAnOrdinaryService() throws Exception {
    Service proxy = service(PROXY.formatted(",\"Upstreams\":[{\"DestinationName\":\"db\"}]"));
    assertThat(ProxyDefaults.NONE.applyTo(proxy)).isEqualTo(proxy);
    assertThat(defaults("{\"Kind\":\"mesh\"}").applyTo(proxy)).isEqualTo(proxy);
    assertThat(defaults("{\"Kind\":\"service-defaults\",\"Name\":\"other\"}").applyTo(proxy))
        .isEqualTo(proxy);
    Service web = service("{\"Name\":\"web\",\"Connect\":{\"Native\":true}}");
    assertThat(defaults(GLOBAL, WEB).applyTo(web)).isEqualTo(web);
  }

  @Test
  void applyToGatewaysByTheirOwnNames() throws Exception {
    Service gateway = service("{\"Name\":\"web\",\"Kind\":\"ingress-gateway\"}");
    assertThat(defaults(WEB).applyTo(gateway).mesh().proxy().config())
        .isEqualTo("{\"protocol\":\"http\"}");
  }

  @Test
  void configureUpstreams() throws Exception {
    ProxyDefaults defaults =
        defaults(
            "{\"Kind\":\"service-defaults\",\"Name\":\"db\",\"Protocol\":\"grpc\"}",
            """
            {"Kind":"service-defaults","Name":"web","UpstreamConfig":{
              "Defaults":{"ConnectTimeoutMs":5,"MeshGateway":{"Mode":"local"}},
              "Overrides":[{"Name":"cache","Protocol":"http","MeshGateway":{"Mode":"remote"}}]}}
            """);
    Service given =
        service(
            PROXY.formatted(
                """
                ,"Upstreams":[{"DestinationName":"db"},
                  {"DestinationName":"cache","Config":{"connect_timeout_ms":9}},
                  {"DestinationType":"prepared_query","DestinationName":"db"}]
                """));
    assertThat(defaults.applyTo(given).mesh().proxy().upstreams())
        .extracting(Upstream::config, Upstream::meshGateway)
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple(
                "{\"connect_timeout_ms\":5,\"protocol\":\"grpc\"}", "local"),
            org.assertj.core.groups.Tuple.tuple(
                "{\"connect_timeout_ms\":9,\"protocol\":\"http\"}", "remote"),
            org.assertj.core.groups.Tuple.tuple("", ""));
  }
}
