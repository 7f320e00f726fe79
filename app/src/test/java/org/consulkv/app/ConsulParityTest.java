package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.testkit.tier.ProcessTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Behaviour of Consul that programs rely on, and that the recorded scenarios lack. Bodies and
/// answers have single quotes in this test.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class ConsulParityTest {
  private static final String JWKS = "'Config':{'JWKSURL':'https://127.0.0.1:1/keys'}";

  private final TestAgent agent =
      new TestAgent(
          "acl { enabled = true tokens { initial_management = \"root\" default = \"root\" } }");

  ConsulParityTest() throws IOException {
    agent.awaitRegistered();
  }

  @AfterAll
  void close() throws IOException {
    agent.close();
  }

  private String send(String method, String path, String body) {
    return agent.answer(method, "/v1/" + path, body.replace('\'', '"'));
  }

  private String put(String path, String body) {
    return send("PUT", path, body);
  }

  private String get(String path) {
    return agent.get("/v1/" + path).replace('"', '\'').replaceAll("\\s", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          400 | PUT  | acl/token | {'ExpirationTTL':''}
          400 | PUT  | acl/token | {'ExpirationTime':''}
          200 | PUT  | acl/token | {'ExpirationTTL':null,'ExpirationTime':null}
          400 | PUT  | acl/auth-method | {'Name':'m','Type':'jwt','MaxTokenTTL':''}
          400 | PUT  | session/create | {'LockDelay':''}
          200 | PUT  | session/create | {'TTL':''}
          400 | PUT  | agent/check/register | {'Name':'c','TTL':'1h','DeregisterCriticalServiceAfter':''}
          400 | PUT  | agent/service/register | {'Name':'s','Check':{'TTL':'1h','Timeout':''}}
          400 | PUT  | catalog/register | {'Node':'x','Address':'x','Check':{'Name':'c','Definition':{'Interval':''}}}
          200 | PUT  | catalog/register | {'Node':'x','Address':'x','Check':{'Name':'c','Interval':'','Timeout':''}}
          400 | PUT  | operator/autopilot/configuration | {'LastContactThreshold':''}
          400 | POST | discovery-chain/a | {'OverrideConnectTimeout':''}
          500 | PUT  | connect/ca/configuration | {'Provider':'consul','Config':{'LeafCertTTL':''}}
          400 | PUT  | txn | [{'KV':{'Verb':'set','Key':'k','Binding':{'Check':{'TTL':'1h'},'DeleteAfter':''}}}]
          """)
  void refusesAnEmptyDurationOrTime(String status, String method, String path, String body) {
    assertThat(send(method, path, body)).startsWith(status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          POST | acl/rules/translate | key 'a' {
          POST | acl/rules/translate | key 'a' { policy = 'x' }
          PUT  | connect/intentions/99999999-2222-3333-4444-555555555555 | {
          PUT  | connect/ca/configuration | {'Bogus':1}
          PUT  | acl/binding-rule | {'ID':'99999999-2222-3333-4444-555555555555'}
          """)
  void malformedInputIsABadRequest(String method, String path, String body) {
    assertThat(send(method, path, body)).startsWith("400");
  }

  @Test
  void writingAnAuthMethodCreatesOrReplacesIt() {
    String method = "{'Name':'twice','Type':'jwt'," + JWKS + "}";
    List<CompletableFuture<String>> concurrent =
        Stream.generate(() ->
                CompletableFuture.supplyAsync(
                    () -> put("acl/auth-method", method), Thread::startVirtualThread))
            .limit(8)
            .toList();
    assertThat(concurrent).allSatisfy(answer -> assertThat(answer.join()).startsWith("200"));
    String rule = "{'AuthMethod':'twice','BindType':'service','BindName':'kept'}";
    assertThat(put("acl/binding-rule", rule)).startsWith("200");

    assertThat(put("acl/auth-method", "{'Name':'twice','Description':'new'," + JWKS + "}"))
        .startsWith("200");

    assertThat(get("acl/auth-method/twice")).contains("'new'", "'jwt'");
    assertThat(get("acl/binding-rules")).contains("'kept'");
    assertThat(put("acl/auth-method/twice", "{'Type':'kubernetes'}")).contains("immutable");
    assertThat(put("acl/auth-method/absent", "{'Type':'jwt'," + JWKS + "}")).startsWith("200");
  }

  @Test
  void aSidecarStaysUntilItsServiceIsDeregistered() {
    put("agent/service/register", "{'Name':'main','Port':1,'Connect':{'SidecarService':{}}}");

    put("agent/service/register", "{'Name':'main','Port':1}");
    assertThat(get("agent/services")).contains("main-sidecar-proxy");

    put("agent/service/deregister/main", "");
    assertThat(get("agent/services")).doesNotContain("main");
  }

  @ParameterizedTest
  @ValueSource(strings = {"health/connect/w?", "catalog/connect/w?", "health/connect/w?cached&"})
  void aTagHasNoEffectOnTheInstancesOfTheMesh(String path) {
    put(
        "catalog/register",
        "{'Node':'w','Address':'w','Service':{'Service':'w','ID':'native','Connect':{'Native':true}}}");

    assertThat(get(path + "tag=px")).contains("'native'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          200 true       | http | {'Name':'a','Hosts':['*.a.test','a.test:80','*']},{'Name':'b','Hosts':['b']} |
          appears twice  | http | {'Name':'a','Hosts':['a.test','a.test']} |
          appears twice  | http | {'Name':'a','Hosts':['a.test']},{'Name':'b','Hosts':['A.test']} |
          neither hosts  | tcp  | {'Name':'db','Hosts':['a.test']} |
          takes no hosts | http | {'Name':'*','Hosts':['a.test']} |
          is not a DNS name | http | {'Name':'a','Hosts':['a.*.test']} |
          is not a DNS name | http | {'Name':'a','Hosts':['a..test']} |
          is not a DNS name | http | {'Name':'a','Hosts':['']} |
          turn off TLS   | http | {'Name':'a','Hosts':['*']} | 'Enabled':true
          TLS_AUTO       | http | {'Name':'a'} | 'TLSMinVersion':'1.2'
          not be above   | http | {'Name':'a'} | 'TLSMinVersion':'TLSv1_3','TLSMaxVersion':'TLSv1_2'
          """)
  void validatesAnIngressGateway(
      String expected, String protocol, String services, @Nullable String tls) {
    for (String name : List.of("a", "b")) {
      put("config", "{'Kind':'service-defaults','Name':'" + name + "','Protocol':'http'}");
    }
    String entry =
        """
        {'Kind':'ingress-gateway','Name':'in','TLS':{%s},
         'Listeners':[{'Port':80,'Protocol':'%s','Services':[%s]}]}
        """
            .formatted(tls == null ? "" : tls, protocol, services);

    assertThat(put("config", entry)).contains(expected);
  }

  @Test
  void refusesACertificateThatATerminatingGatewayWouldNotUse() {
    String entry =
        """
        {'Kind':'terminating-gateway','Name':'out',
         'Services':[{'Name':'x','CertFile':'c','KeyFile':'k'%s}]}
        """;

    assertThat(put("config", entry.formatted(""))).startsWith("500");
    assertThat(put("config", entry.formatted(",'CAFile':'a'"))).startsWith("200");
  }

  @Test
  void intentionsShowTheMetaOfTheirEntryAndMaySendItBack() {
    put(
        "config",
        """
        {'Kind':'service-intentions','Name':'to','Meta':{'owner':'k8s'},
         'Sources':[{'Name':'from','Action':'allow'}]}
        """);
    String exact = "connect/intentions/exact?source=from&destination=to";

    for (String path :
        List.of("connect/intentions", exact, "connect/intentions/match?by=source&name=from")) {
      assertThat(get(path)).as(path).contains("'Meta':{'owner':'k8s'}");
    }
    assertThat(put(exact, "{'Action':'deny','Meta':{'owner':'k8s'}}")).startsWith("200");
    assertThat(put(exact, "{'Action':'deny','Meta':{'owner':'me'}}")).startsWith("500");
    assertThat(get("config/service-intentions/to")).contains("'deny'").doesNotContain("Legacy");
  }
}
