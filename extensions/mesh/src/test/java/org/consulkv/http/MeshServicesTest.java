package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MeshServicesTest {
  private final RunningApi api = new RunningApi();

  @AfterAll
  void close() {
    api.close();
  }

  /// @param shown the fields between `Meta` and `Weights` in the agent's response, without spaces
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"Name":"s","Connect":{"Native":true}} | "Connect":{"Native":true}
          {"Name":"s","Connect":{"Native":false,"SidecarService":null},"Proxy":null} | ``
          {"Name":"s","Connect":null,"Proxy":{}} | ``
          {"Name":"s","Kind":"ingress-gateway"} | "Proxy":{"MeshGateway":{},"Expose":{}}
          {"Name":"s","Kind":"mesh-gateway","Port":443,"Proxy":{"Config":{"a_b":{"c":1.0}},"Upstreams":[]}} | "Proxy":{"Config":{"a_b":{"c":1}},"MeshGateway":{},"Expose":{}}
          {"Name":"s","Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"w","Config":{},"Upstreams":null,"MeshGateway":{"Mode":"local"},"Expose":{"Checks":false,"Paths":null}}} | "Proxy":{"DestinationServiceName":"w","MeshGateway":{"Mode":"local"},"Expose":{}}
          {"name":"s","kind":"connect-proxy","port":1,"proxy":{"destination_service_name":"w","upstreams":[{"destination_name":"d","local_bind_port":2,"DestinationNamespace":""}]}} | "Proxy":{"DestinationServiceName":"w","Upstreams":[{"DestinationType":"service","DestinationName":"d","LocalBindPort":2,"MeshGateway":{}}],"MeshGateway":{},"Expose":{}}
          """)
  void returnsServicesAsRegistered(String body, String shown) throws IOException {
    try (RawClient client = api.client()) {
      assertThat(client.put("/v1/agent/service/register", body).answer().text()).isEmpty();
      String service = client.get("/v1/agent/service/s").answer().text().replaceAll("\\s", "");
      String after = "\"EnableTagOverride\":false,";
      assertThat(service.substring(service.indexOf(after) + after.length()))
          .startsWith((shown.isEmpty() ? "" : shown + ",") + "\"ContentHash\"");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"Name":"x","Kind":"connect-proxy","Port":1,"Proxy":{"Frob":1}} | unknown field "Frob"
          {"Name":"x","Kind":"connect-proxy","Port":1,"Proxy":{"Upstreams":[{"Frob":1}]}} | unknown field "Frob"
          {"Name":"x","Kind":"connect-proxy","Port":1,"Proxy":{"Upstreams":{}}} | cannot unmarshal object: Proxy.Upstreams must be a list of objects
          {"Name":"x","Kind":"connect-proxy","Port":1,"Proxy":{"Config":[]}} | cannot unmarshal array
          {"Name":"x","Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"*"}} | must not be a wildcard
          {"Name":"x","Kind":"terminating-gateway"} | Port must be non-zero
          {"Name":"x","Connect":{"Native":"yes"}} | Native must be true or false
          {"Name":"x","Connect":{"Proxy":{}}} | unknown field "Proxy"
          {"Name":"x","Connect":{"SidecarService":[]}} | cannot unmarshal array
          {"Name":"x","Connect":{"SidecarService":{"Port":"1"}}} | Port must be a whole number
          {"Name":"x","Port":"80"} | failed: json: cannot unmarshal string: Port must be a whole number
          {"Name":"x","Tags":[1]} | Tags must be a list of strings
          {"Name":"x","Connect":{"SidecarService":{"Check":{"TCP":"a:1"}}}} | Invalid SidecarService: Invalid check: Interval
          """)
  void refusesInvalidServices(String body, String problem) throws IOException {
    try (RawClient client = api.client()) {
      Answer answer = client.put("/v1/agent/service/register", body).answer();
      assertThat(answer.text()).contains(problem);
      assertThat(answer.status()).isEqualTo(400);
      assertThat(client.get("/v1/agent/services").answer().text()).doesNotContain("\"x");
    }
  }

  @Test
  void returnsTheServicesOfAGateway() throws IOException {
    try (RawClient client = api.client()) {
      for (String service :
          new String[] {
            "{\"Service\":\"api\"}",
            "{\"Service\":\"web\"}",
            "{\"Service\":\"raw\"}",
            "{\"Service\":\"gw\",\"Kind\":\"ingress-gateway\"}",
            "{\"ID\":\"no\",\"Service\":\"gw\"}"
          }) {
        client.put(
            "/v1/catalog/register",
            "{\"Node\":\"n\",\"Address\":\"::1\",\"Service\":" + service + "}");
        assertThat(client.answer().status()).isEqualTo(200);
      }
      for (String entry :
          new String[] {
            "{\"Kind\":\"service-defaults\",\"Name\":\"api\",\"Protocol\":\"http\"}",
            "{\"Kind\":\"service-defaults\",\"Name\":\"web\",\"Protocol\":\"http\"}",
            "{\"Kind\":\"ingress-gateway\",\"Name\":\"gw\",\"Listeners\":[{\"Port\":80,\"Protocol\":"
                + "\"http\",\"Services\":[{\"Name\":\"*\"},{\"Name\":\"web\",\"Hosts\":[\"w\"]}]}]}",
            "{\"Kind\":\"terminating-gateway\",\"Name\":\"out\",\"Services\":[{\"Name\":\"*\"}]}"
          }) {
        assertThat(client.put("/v1/config", entry).answer().text()).isEqualTo("true\n");
      }

      assertThat(gatewayServices(client, "gw"))
          .isEqualTo(
              "[{\"Gateway\":{\"Name\":\"gw\"},\"Service\":{\"Name\":\"api\"},\"GatewayKind\":"
                  + "\"ingress-gateway\",\"Port\":80,\"Protocol\":\"http\",\"FromWildcard\":true},"
                  + "{\"Gateway\":{\"Name\":\"gw\"},\"Service\":{\"Name\":\"web\"},\"GatewayKind\":"
                  + "\"ingress-gateway\",\"Port\":80,\"Protocol\":\"http\",\"Hosts\":[\"w\"]}]");
      assertThat(gatewayServices(client, "out"))
          .contains("\"api\"", "\"raw\"", "\"web\"")
          .doesNotContain("\"consul\"");
      assertThat(gatewayServices(client, "none")).isEqualTo("null");

      String ingress = client.get("/v1/health/ingress/api?passing").answer().text();
      assertThat(ingress).contains("\"ID\": \"gw\"").doesNotContain("\"ID\": \"no\"");
      assertThat(client.get("/v1/health/ingress/raw").answer().text()).isEqualTo("[]\n");
    }
  }

  @Test
  void theIndexOfAnIngressLookupAdvancesWhenItsGatewayStopsRoutingThere() throws IOException {
    String entry =
        """
        {"Kind":"ingress-gateway","Name":"moved","Listeners":[{"Port":80,"Services":[{"Name":"%s"}]}]}
        """;
    try (var own = new RunningApi();
        RawClient client = own.client()) {
      assertThat(client.put("/v1/config", entry.formatted("old")).answer().status()).isEqualTo(200);
      String before = client.get("/v1/health/ingress/old").answer().header("X-Consul-Index");
      assertThat(client.put("/v1/config", entry.formatted("new")).answer().status()).isEqualTo(200);
      String after = client.get("/v1/health/ingress/old").answer().header("X-Consul-Index");

      assertThat(Long.parseLong(after)).isGreaterThan(Long.parseLong(before));
    }
  }

  @ParameterizedTest
  @CsvSource({"health, legacy", "health, *", "catalog, LEGACY", "catalog, *"})
  void theMeshReachesAServiceThroughItsTerminatingGateway(String list, String linked)
      throws IOException {
    try (RawClient client = api.client()) {
      for (String service :
          new String[] {
            "{\"Service\":\"legacy\"}",
            "{\"ID\":\"exit-1\",\"Service\":\"exit\",\"Port\":1,\"Kind\":\"terminating-gateway\"}",
            "{\"ID\":\"namesake\",\"Service\":\"exit\"}"
          }) {
        client.put(
            "/v1/catalog/register",
            "{\"Node\":\"t\",\"Address\":\"::1\",\"Service\":" + service + "}");
        assertThat(client.answer().status()).isEqualTo(200);
      }
      String entry =
          "{\"Kind\":\"terminating-gateway\",\"Name\":\"exit\",\"Services\":[{\"Name\":\"%s\"}]}"
              .formatted(linked);
      assertThat(client.put("/v1/config", entry).answer().status()).isEqualTo(200);
      String path = "/v1/" + list + "/connect/";

      Answer found = client.get(path + "legacy").answer();
      assertThat(found.text()).contains("exit-1").doesNotContain("namesake");
      assertThat(client.get(path + "absent").answer().text()).isEqualTo("[]\n");

      try (RawClient waiting = api.client()) {
        waiting.get(path + "legacy?index=" + found.header("X-Consul-Index"));
        client.send("DELETE /v1/config/terminating-gateway/exit HTTP/1.1\r\nHost: a\r\n\r\n");
        assertThat(client.answer().status()).isEqualTo(200);
        assertThat(waiting.answer().text()).isEqualTo("[]\n");
      }
    }
  }

  @Test
  void summarizesServicesForTheWebInterface() throws IOException {
    try (RawClient client = api.client()) {
      for (String service :
          new String[] {
            "{\"Service\":\"shop\"}",
            "{\"Service\":\"shop-proxy\",\"Port\":1,\"Kind\":\"connect-proxy\",\"Proxy\":"
                + "{\"DestinationServiceName\":\"shop\",\"Mode\":\"transparent\"}}"
          }) {
        client.put(
            "/v1/catalog/register",
            "{\"Node\":\"ui\",\"Address\":\"::1\",\"Service\":" + service + "}");
        assertThat(client.answer().status()).isEqualTo(200);
      }
      String summaries =
          client.get("/v1/internal/ui/services").answer().text().replaceAll("\\s", "");
      assertThat(summaries).contains("\"Kind\":\"connect-proxy\",\"Name\":\"shop-proxy\"");
      String shop = summaries.substring(summaries.indexOf("{\"Name\":\"shop\""));
      assertThat(shop.substring(0, shop.indexOf("\"ConnectedWithGateway\"")))
          .endsWith("\"TransparentProxy\":true,\"ConnectedWithProxy\":true,");
    }
  }

  @Test
  void blocksUntilTheServicesOfAGatewayChange() throws IOException {
    try (RawClient waiting = api.client();
        RawClient writer = api.client()) {
      String path = "/v1/catalog/gateway-services/late";
      String index = waiting.get(path).answer().header("X-Consul-Index");
      waiting.get(path + "?wait=60s&index=" + index);
      writer
          .put(
              "/v1/config",
              "{\"Kind\":\"terminating-gateway\",\"Name\":\"late\",\"Services\":[{\"Name\":\"a\"}]}")
          .answer();
      Answer answer = waiting.answer();
      assertThat(answer.text()).contains("\"terminating-gateway\"");

      waiting.get(path + "?wait=60s&index=" + answer.header("X-Consul-Index"));
      writer
          .send("DELETE /v1/config/terminating-gateway/late HTTP/1.1\r\nHost: x\r\n\r\n")
          .answer();
      assertThat(waiting.answer().text()).isEqualTo("null\n");
    }
  }

  private static String gatewayServices(RawClient client, String gateway) throws IOException {
    return client
        .get("/v1/catalog/gateway-services/" + gateway)
        .answer()
        .text()
        .replaceAll("\\s", "")
        .replaceAll(",\"(Create|Modify)Index\":\\d+", "");
  }
}
