package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Cases that the recorded scenarios about discovery chains and the topology do not cover.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DiscoveryChainRoutesTest {
  private static final String CHAIN = "/v1/discovery-chain/";

  private final RunningApi api = RunningApi.secured();

  @BeforeAll
  void useHttp() {
    entry(
        "proxy-defaults", "global", "'Config':{'protocol':'http'},'MeshGateway':{'Mode':'local'}");
  }

  @AfterAll
  void close() {
    api.close();
  }

  private JsonNode call(String method, String target, String body) {
    return json(api.send(RunningApi.MANAGEMENT, method, target, body.replace('\'', '"')));
  }

  private static JsonNode json(RawClient.Answer answer) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return new ObjectMapper().readTree(answer.text());
  }

  private void entry(String kind, String name, String fields) {
    json(put(kind, name, fields));
  }

  private RawClient.Answer put(String kind, String name, String fields) {
    String body = "{'Kind':'%s','Name':'%s',%s}".formatted(kind, name, fields);
    return api.send(RunningApi.MANAGEMENT, "PUT", "/v1/config", body.replace('\'', '"'));
  }

  private void split(String name, String first, String second) {
    entry(
        "service-splitter",
        name,
        "'Splits':[{'Weight':25,'Service':'%s'},{'Weight':75,'Service':'%s'}]"
            .formatted(first, second));
  }

  @Test
  void flattensNestedSplittersUnlessTheUpstreamUsesTcp() {
    entry("service-resolver", "c", "'LoadBalancer':{'Policy':'maglev'}");
    split("b", "b", "c");
    split("a", "b", "a");
    JsonNode splitter = call("GET", CHAIN + "a", "").at("/Chain/Nodes/splitter:a.default");
    assertThat(splitter.findValuesAsString("Weight")).containsExactly("6.25", "18.75", "75");
    assertThat(splitter.findValuesAsString("NextNode"))
        .containsExactly(
            "resolver:b.default.dc1", "resolver:c.default.dc1", "resolver:a.default.dc1");
    assertThat(splitter.at("/LoadBalancer/Policy").asString()).isEqualTo("maglev");
    assertThat(call("POST", CHAIN + "a", "{'override_protocol':'TCP'}").at("/Chain/Nodes"))
        .hasSize(1);
  }

  @Test
  void marksOnlyAChainThatLeadsToItsOwnServiceWithoutSettingsAsDefault() {
    entry("service-resolver", "slow", "'ConnectTimeout':'9s'");
    entry("service-resolver", "alias", "'Redirect':{'Service':'plain'}");
    split("halves", "halves", "plain");

    assertThat(call("GET", CHAIN + "plain", "").at("/Chain/Default").asBoolean()).isTrue();
    for (String name : List.of("slow", "alias", "halves")) {
      assertThat(call("GET", CHAIN + name, "").at("/Chain/Default").asString()).isEqualTo("false");
    }
  }

  @Test
  void followsRedirectsAndUsesGatewaysOnlyForOtherDatacenters() {
    entry(
        "service-resolver",
        "new",
        "'DefaultSubset':'v1','Subsets':{'v1':{}},'Failover':{'*':{'Datacenters':['dc2','dc1']}}");
    entry("service-resolver", "old", "'Redirect':{'Service':'new','Datacenter':'dc2'}");
    JsonNode chain = call("GET", CHAIN + "old", "").path("Chain");
    assertThat(chain.at("/Nodes/resolver:v1.new.default.dc2/Resolver/Failover/Targets"))
        .map(JsonNode::asString)
        .containsExactly("v1.new.default.dc1");
    assertThat(chain.at("/Targets/v1.new.default.dc2/MeshGateway/Mode").asString())
        .isEqualTo("local");
    assertThat(
            call("POST", CHAIN + "old", "{'OverrideMeshGateway':{'Mode':'remote'}}")
                .findValuesAsString("Mode"))
        .containsExactly("remote");
  }

  @Test
  void blocksUntilAnEntryOfTheChainChanges() throws Exception {
    String index =
        api.send(RunningApi.MANAGEMENT, "GET", CHAIN + "late", "").header("X-Consul-Index");
    try (RawClient client = api.client()) {
      client.get(CHAIN + "late?token=" + RunningApi.MANAGEMENT + "&index=" + index);
      Await.until(() -> api.parked() > 0);
      entry("service-defaults", "late", "'ExternalSNI':'example.com'");
      assertThat(json(client.answer()).findValuesAsString("SNI")).containsExactly("example.com");
    }
  }

  @Test
  void refusesAChainThatGrowsExponentially() {
    for (int i = 0; i < 15; i++) {
      split("x" + i, "x" + (i + 1), "y" + (i + 1));
      split("y" + i, "x" + (i + 1), "y" + (i + 1));
    }
    assertThat(api.send(RunningApi.MANAGEMENT, "GET", CHAIN + "x0", "").text())
        .contains("too many splits");
  }

  @Test
  void summarizesTheReadableUpstreamsDownstreamsAndServicesOfGateways() {
    for (String service :
        List.of(
            "'web'",
            "'db'",
            "'p','Kind':'connect-proxy','Port':1,'Proxy':{'DestinationServiceName':'web','Upstreams':[{'DestinationName':'db','LocalBindPort':1}]}")) {
      call(
          "PUT",
          "/v1/catalog/register",
          "{'Node':'n','Address':'10.0.0.1','Service':{'Service':" + service + "}}");
    }
    entry("service-intentions", "db", "'Sources':[{'Name':'web','Action':'allow'}]");
    entry("terminating-gateway", "out", "'Services':[{'Name':'db'}]");
    String ui = "/v1/internal/ui/";
    assertThat(
            call("GET", ui + "service-topology/web?kind=", "")
                .at("/Upstreams/0/Intention/Allowed")
                .asBoolean())
        .isTrue();
    assertThat(
            call("GET", ui + "service-topology/db?kind=", "").at("/Downstreams/0/Name").asString())
        .isEqualTo("web");
    assertThat(call("GET", ui + "gateway-services-nodes/out", "").at("/0/InstanceCount").asInt())
        .isOne();
    assertThat(call("GET", ui + "gateway-intentions/out", "").at("/0/SourceName").asString())
        .isEqualTo("web");

    String token = api.token("service \"db\" { policy = \"read\" }");
    JsonNode filtered = json(api.send(token, "GET", ui + "service-topology/db?kind=", ""));
    assertThat(filtered.required("Downstreams")).isEmpty();
    assertThat(filtered.path("FilteredByACLs").asBoolean()).isTrue();
  }

  @Test
  void ignoresTheUpstreamsOfServicesThatAreNoProxies() {
    String proxy =
        "'Proxy':{'DestinationServiceName':'plain','Upstreams':[{'DestinationName':'plain'}]}";
    call(
        "PUT",
        "/v1/catalog/register",
        "{'Node':'n','Address':'10.0.0.1','Service':{'Service':'plain'," + proxy + "}}");
    JsonNode topology = call("GET", "/v1/internal/ui/service-topology/plain?kind=", "");
    assertThat(topology.required("Upstreams")).isEmpty();
    assertThat(topology.required("Downstreams")).isEmpty();
  }

  /// As observed with Consul 1.7.3.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          e1 | 'Redirect':{'Datacenter':'dc2'} | cannot define redirects for external services
          e2 | 'Subsets':{'v':{}} | cannot define subsets for external services
          e3 | 'Failover':{'*':{'Service':'other'}} | cannot define failover for external services
          e4 | 'Redirect':{'Service':'other'} | true
          e5 | 'ConnectTimeout':'3s' | true
          """)
  void checksTheResolverOfAnExternalServiceWhicheverEntryComesLast(
      String name, String resolver, String expected) {
    String external = "'ExternalSNI':'example.com'";
    entry("service-defaults", name, external);
    assertThat(put("service-resolver", name, resolver).text()).contains(expected);
    entry("service-resolver", name + "-reversed", resolver);
    assertThat(put("service-defaults", name + "-reversed", external).text()).contains(expected);
  }

  @Test
  void refusesAChainThatRepeatsALongNameInManyTargets() {
    String datacenters =
        IntStream.range(0, 3000).mapToObj(i -> "'dc" + i + "'").collect(Collectors.joining(","));
    entry(
        "service-resolver",
        "wide",
        "'Failover':{'*':{'Service':'%s','Datacenters':[%s]}}"
            .formatted("x".repeat(1000), datacenters));

    RawClient.Answer answer = api.send(RunningApi.MANAGEMENT, "GET", CHAIN + "wide", "");

    assertThat(answer.status()).isEqualTo(500);
    assertThat(answer.text()).contains("too many splits, redirects and targets");
  }
}
