package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The additions of Consul 1.11 and later to configuration entries.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
@SuppressWarnings("NullAway.Init") // by the first method
class NewerConfigEntriesTest {
  private SecuredServer secured;

  @BeforeAll
  void start() throws IOException {
    secured = new SecuredServer(true, "acl { tokens { default = \"root\" } }");
    write("service-defaults", "h", "'Protocol':'http'");
  }

  @AfterAll
  void close() throws IOException {
    secured.close();
  }

  /// Bodies and answers have single quotes in this test.
  private String write(String kind, String name, String fields) {
    return write(kind, name, fields, SecuredServer.MANAGEMENT);
  }

  private String write(String kind, String name, String fields, String token) {
    String body =
        "{'Kind':'"
            + kind
            + "',"
            + (kind.equals("mesh") ? "" : "'Name':'" + name + "',")
            + fields
            + "}";
    return secured.agent.put("/v1/config?token=" + token, body.replace('\'', '"'));
  }

  private String get(String path) {
    return secured.agent.get(path).replace('"', '\'').replaceAll("\\s", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          service-defaults | a | 'Destination':{'Addresses':['a.example'],'Port':443},'MaxInboundConnections':5
          proxy-defaults | global | 'MutualTLSMode':'strict','AccessLogs':{'Enabled':true}
          service-router | h | 'Routes':[{'Destination':{'IdleTimeout':'5s','RetryOn':['reset']}}]
          service-splitter | h | 'Splits':[{'Weight':100,'RequestHeaders':{'Set':{'a':'b'}}}]
          ingress-gateway | i | 'TLS':{'Enabled':true,'TLSMinVersion':'TLSv1_3'},'Defaults':{'MaxConnections':9,'MaxPendingRequests':0,'MaxConcurrentRequests':0}
          terminating-gateway | t | 'Services':[{'Name':'x','DisableAutoHostRewrite':true}]
          mesh | mesh | 'TLS':{'Incoming':{'TLSMinVersion':'TLSv1_2'}},'HTTP':{'SanitizeXForwardedClientCert':true}
          mesh | mesh | 'TLS':{'Outgoing':{'ECDHCurves':['X25519']}}
          ingress-gateway | u | 'Defaults':{'PassiveHealthCheck':{'Consecutive5xx':3,'ConsecutiveGatewayFailure':2},'MaxConnections':0,'MaxPendingRequests':0,'MaxConcurrentRequests':0}
          service-resolver | n | 'RequestTimeout':'-1s'
          """)
  void storesNewerFields(String kind, String name, String fields) {
    assertThat(write(kind, name, fields)).startsWith("200");
    assertThat(get("/v1/config/" + kind + "/" + name)).contains(fields);
  }

  @Test
  void anIntentionMatchesAPartOfAHeader() {
    String header = "{'Name':'x','Contains':'y','IgnoreCase':true}";
    assertThat(
            write(
                "service-intentions",
                "h",
                "'Sources':[{'Name':'a','Permissions':[{'Action':'deny','HTTP':{'Header':["
                    + header
                    + "]}}]}]"))
        .startsWith("200");
    assertThat(get("/v1/connect/intentions")).contains(header);
  }

  @Test
  void refusesExcludedFeaturesUnlessTheyAreEmpty() {
    String source = "'Sources':[{'Name':'a','Action':'allow','Peer':'%s'}]";
    assertThat(write("service-intentions", "p", source.formatted(""))).startsWith("200");
    assertThat(write("service-intentions", "p", source.formatted("east")))
        .startsWith("400")
        .contains("Peer", "excludes");
    assertThat(write("rate-limit", "global", "'Meta':{}")).contains("rate-limit", "excludes");
  }

  @Test
  void answers501ForTheKindsOfExcludedFeatures() {
    assertThat(
            List.of(
                write("api-gateway", "g", "'Listeners':[]"),
                secured.agent.get("/v1/config/api-gateway"),
                secured.agent.get("/v1/config/api-gateway/g")))
        .allSatisfy(
            answer -> assertThat(answer).startsWith("501").contains("api-gateway", "excludes"));
  }

  @Test
  void failoverTargetsReachTheChainAndNeedPermission() {
    String fields = "'RequestTimeout':'3s','Failover':{'*':{'Targets':[{'Service':'spare'}]}}";
    String writer = secured.token("service \"r\" { policy = \"write\" }").secret();
    assertThat(write("service-resolver", "r", fields, writer)).startsWith("403");
    assertThat(write("service-resolver", "r", fields)).startsWith("200");
    assertThat(get("/v1/discovery-chain/r"))
        .contains("'Failover':{'Targets':['spare.default.", "'RequestTimeout':'3s'");
    assertThat(
            write(
                "service-resolver", "r", "'Failover':{'*':{'Targets':[{'ServiceSubset':'none'}]}}"))
        .contains("does not have a subset");
  }

  @Test
  void changesToThePermissiveModeOnlyWhileTheMeshAllowsIt() {
    String permissive = "'MutualTLSMode':'permissive'";
    write("mesh", "", "'AllowEnablingPermissiveMutualTLS':true");
    assertThat(write("service-defaults", "early", permissive)).startsWith("200");
    write("mesh", "", "'AllowEnablingPermissiveMutualTLS':false");

    assertThat(write("service-defaults", "early", permissive + ",'Protocol':'http'"))
        .startsWith("200");
    assertThat(write("service-defaults", "late", permissive))
        .contains("AllowEnablingPermissiveMutualTLS");
    assertThat(write("proxy-defaults", "global", permissive))
        .contains("AllowEnablingPermissiveMutualTLS");
    assertThat(get("/v1/config/service-defaults/late")).startsWith("404");
  }

  @Test
  void filtersTheList() {
    write("mesh", "", "'AllowEnablingPermissiveMutualTLS':true");
    write("service-defaults", "open", "'MutualTLSMode':'permissive','Meta':{'team':'a'}");
    assertThat(
            secured.agent.consul(
                "config",
                "list",
                "-kind=service-defaults",
                "-filter=MutualTLSMode == permissive and Meta.team == a"))
        .contains("open")
        .doesNotContain("web");
    assertThat(get("/v1/config/service-defaults?filter=Unknown==x")).doesNotStartWith("200");
  }

  @Test
  void deletesOnlyWithTheCurrentIndex(@TempDir Path folder) throws IOException {
    String file =
        Files.writeString(folder.resolve("d.hcl"), "Kind = \"service-defaults\" Name = \"d\"")
            .toString();
    write("service-defaults", "d", "'Protocol':'tcp'");
    String index =
        get("/v1/config/service-defaults/d").replaceAll(".*'ModifyIndex':(\\d+).*", "$1");
    assertThat(
            secured.agent.consul("config", "delete", "-filename", file, "-cas", "-modify-index=1"))
        .contains("not deleted");
    assertThat(get("/v1/config/service-defaults/d")).startsWith("200");
    assertThat(
            secured.agent.consul(
                "config", "delete", "-filename", file, "-cas", "-modify-index=" + index))
        .contains("Config entry deleted: service-defaults/d");
    assertThat(get("/v1/config/service-defaults/d")).startsWith("404");
  }

  @Test
  void aChainHasTheMetadataOfItsService() {
    write("service-defaults", "m", "'Meta':{'team':'b'}");
    assertThat(get("/v1/discovery-chain/m")).contains("'ServiceMeta':{'team':'b'}");
  }

  @Test
  void refusesAMalformedFilterOfASubset() {
    assertThat(write("service-resolver", "s", "'Subsets':{'a':{'Filter':'Service.ID =='}}"))
        .contains("Filter for subset");
  }
}
