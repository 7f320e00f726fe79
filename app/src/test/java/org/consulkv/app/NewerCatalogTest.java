package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.consulkv.environment.Version;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The additions of Consul 1.11 and later to the catalog, transactions and DNS.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
@SuppressWarnings("NullAway.Init") // by the first method
class NewerCatalogTest {
  private static final String PORTS =
      "[{'Name':'http','Port':80,'Default':true},{'Name':'grpc','Port':90,'Default':false}]";
  private static final String LOCALITY = "'Locality':{'Region':'eu','Zone':'a'}";

  private SecuredServer secured;

  @BeforeAll
  void start() throws IOException {
    secured =
        new SecuredServer(
            true,
            """
            locality { region = "eu" zone = "a" }
            acl { tokens { default = "root" } }
            service {
              name = "filed" locality { region = "eu" zone = "a" }
              ports = [{ name = "http" port = 80 default = true }, { name = "grpc" port = 90 }]
            }
            """);
  }

  @AfterAll
  void close() throws IOException {
    secured.close();
  }

  /// Bodies and answers have single quotes in this test.
  private String put(String path, String body) {
    return secured.agent.put(path, body.replace('\'', '"')).replace('"', '\'');
  }

  private String get(String path) {
    return secured.agent.get(path).replace('"', '\'').replaceAll("\\s", "");
  }

  private String services(String filter, String token) {
    return get(
        "/v1/catalog/services?token=" + token + "&filter=" + URLEncoder.encode(filter, UTF_8));
  }

  @Test
  void aNodeHasTheLocalityAndTheVersionOfItsAgent() {
    Await.until(() -> get("/v1/catalog/node/node1?filter=ID==consul").contains(LOCALITY));
    assertThat(get("/v1/catalog/nodes?filter=Locality.Zone==a"))
        .contains("'consul-version':'" + Version.NUMBER + "'")
        .doesNotContain("'Node':'n'");
  }

  @Test
  void portsOfAFileReachTheCatalogAndDns() {
    Await.until(() -> get("/v1/health/service/filed").contains("'Port':80,'Ports':" + PORTS));
    assertThat(get("/v1/agent/service/filed")).contains("'Port':80", PORTS, LOCALITY);
    assertThat(get("/v1/catalog/service/filed"))
        .contains("'ServicePorts':" + PORTS, "'ServiceLocality'");
    assertThat(services("ServicePorts.Name == grpc", "root"))
        .contains("filed")
        .doesNotContain("web");
    assertThat(secured.agent.dns("filed.service.grpc.port.consul", "SRV").toString())
        .contains("1 1 90 ");
  }

  @Test
  void theCommandRegistersPortsFromAFile(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("one.hcl"),
            """
            service { name = "one" ports { name = "http" port = 81 default = true } locality { region = "eu" zone = "a" } }
            """);
    assertThat(secured.agent.consul("services", "register", file.toString()))
        .contains("Registered service: one");
    assertThat(get("/v1/agent/service/one")).contains("'Port':81", LOCALITY);
  }

  @Test
  void theCatalogAcceptsWhatItReturned() {
    for (String port : List.of("", "'Port':80,")) {
      String body =
          "{'Node':'ext','Address':'10.1.1.1',%s,'Service':{'Service':'ext',%s'Ports':%s}}"
              .formatted(LOCALITY.replace("'a'", "'b'"), port, PORTS);
      assertThat(put("/v1/catalog/register", body)).startsWith("200");
      assertThat(get("/v1/catalog/node/ext")).contains("'Zone':'b'", "'Port':80,'Ports':" + PORTS);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'Port':81,'Ports':[{'Name':'a','Port':80,'Default':true}]",
        "'Ports':[{'Name':'a','Port':80}]",
        "'Ports':[{'Port':80,'Default':true}]",
        "'Ports':[{'Name':'a','Port':65536,'Default':true}]",
        "'Ports':[{'Name':'a','Port':80,'Default':true},{'Name':'A','Port':81}]",
        "'Ports':[{'Name':'a','Port':80,'Default':true},{'Name':'b','Port':81,'Default':true}]"
      })
  void refusesInvalidPorts(String fields) {
    assertThat(put("/v1/agent/service/register", "{'Name':'bad'," + fields + "}"))
        .startsWith("400")
        .contains("Ports");
    assertThat(
            put(
                "/v1/catalog/register",
                "{'Node':'bad','Address':'x','Service':{'Service':'bad'," + fields + "}}"))
        .startsWith("400")
        .contains("Ports");
  }

  @Test
  void aSidecarInheritsTheAddressAndTheLocality() {
    String body =
        "{'Name':'app','Address':'10.2.2.2','Port':1,"
            + LOCALITY
            + ",'Connect':{'SidecarService':{%s}}}";
    assertThat(put("/v1/agent/service/register", body.formatted(""))).startsWith("200");
    assertThat(get("/v1/agent/service/app-sidecar-proxy"))
        .contains("'Address':'10.2.2.2'", LOCALITY);
    assertThat(put("/v1/agent/service/register", body.formatted("'Address':'10.3.3.3'")))
        .startsWith("200");
    assertThat(get("/v1/agent/service/app-sidecar-proxy")).doesNotContain("10.2.2.2");
  }

  @Test
  void filtersTheListOfServices() {
    assertThat(services("v1 in ServiceTags", "root")).isEqualTo("200{'web':['v1']}");
    assertThat(services("NodeMeta.rack == protected", "root")).isEqualTo("200{'web':['v1']}");
    assertThat(services("Unknown == x", "root")).doesNotStartWith("200").contains("Unknown");
  }

  @Test
  void aFilterOfServicesRevealsNothingAboutHiddenNodes() {
    String token = secured.token(SecuredServer.READ_SERVICE).secret();
    assertThat(services("v1 in ServiceTags", token)).isEqualTo("200{'web':['v1']}");
    assertThat(services("NodeMeta.rack == protected or ServicePort == 80", token))
        .isEqualTo("200{}");
    assertThat(services("ServiceName == consul", token)).isEqualTo("200{}");
  }

  @Test
  void resolvesIngressNamesWhileAGatewayListsTheService() {
    put(
        "/v1/catalog/register",
        "{'Node':'gw','Address':'10.4.4.4','Service':{'Service':'gw','Kind':'ingress-gateway'}}");
    assertThat(ingress()).doesNotContain("10.4.4.4");
    put(
        "/v1/config",
        "{'Kind':'ingress-gateway','Name':'gw','Listeners':[{'Port':1,'Services':[{'Name':'db'}]}]}");
    assertThat(ingress()).contains("10.4.4.4");
    secured.agent.answer("DELETE", "/v1/config/ingress-gateway/gw", "");
    assertThat(ingress()).doesNotContain("10.4.4.4");
  }

  private String ingress() {
    return secured.agent.dns("db.ingress.consul", "A").toString();
  }

  @Test
  void aTransactionHasUpTo128Operations() {
    String set = "{'KV':{'Verb':'set','Key':'k'}}";
    assertThat(put("/v1/txn", Collections.nCopies(128, set).toString())).startsWith("200");
    assertThat(put("/v1/txn", Collections.nCopies(129, set).toString())).startsWith("413");
  }

  @Test
  void aCheckFollowsItsSession() {
    put(
        "/v1/catalog/register",
        "{'Node':'esm','Address':'10.5.5.5','Check':{'Name':'alive','Type':'session','Definition':{'SessionName':'s'}}}");
    assertThat(put("/v1/session/create", "{'Node':'esm','Name':'s','NodeChecks':['alive']}"))
        .startsWith("200");
    assertThat(get("/v1/health/node/esm")).contains("'Status':'passing'", "'SessionName':'s'");
  }

  @Test
  void aRegistrationMayUseSnakeCase() {
    assertThat(
            put(
                "/v1/agent/service/register",
                "{'name':'snake','socket_path':'/s','check':{'ttl':'1h','failures_before_warning':1,'failures_before_critical':2}}"))
        .startsWith("200");
    assertThat(get("/v1/agent/service/snake")).contains("'SocketPath':'/s'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"connect/db?", "ingress/db?", "connect/db?details&"})
  void deniesTheProxiesOfAServiceThatTheTokenMayNotRead(String path) {
    String token = secured.token(SecuredServer.READ_SERVICE).secret();
    assertThat(get("/v1/health/" + path + "token=" + token)).startsWith("403");
  }

  @Test
  void listsTheNamesOfAllLevels() {
    put("/v1/kv/tree/a/b", "value");
    assertThat(secured.agent.consul("kv", "get", "-keys", "-recurse", "tree/"))
        .contains("tree/a/b")
        .doesNotContain("value");
  }
}
