package org.consulkv.interop.rpc.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.consulkv.base.binary.Bytes;
import org.consulkv.base.release.ConsulRelease;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class ReplyLossesTest {
  private static JsonBody json(String text) {
    return new JsonBody(Bytes.utf8(text.replace('\'', '"')));
  }

  private static Bytes encode(String shape, String text) {
    return json(text).encoded(Shapes.of(shape));
  }

  private static String permissions(String action, String header) {
    return "[{'Action':'%s','HTTP':{'PathPrefix':'/a','Header':[%s]}},{'Action':'allow','HTTP':{'PathExact':'/b'}}]"
        .formatted(action, header);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          allow | {'Name':'r','Contains':'a'} | deny | {'Name':'r','Present':true}
          deny  | {'Name':'r','Exact':'a','IgnoreCase':true} | deny | {'Name':'r','Present':true}
          allow | {'Name':'r','Exact':'a','IgnoreCase':true,'Invert':true} | deny | ``
          deny  | {'Name':'r','Contains':'a','Invert':true},{'Name':'s','Exact':'b'} | deny | {'Name':'s','Exact':'b'}
          allow | {'Name':'r','Exact':'a','IgnoreCase':false} | allow | {'Name':'r','Exact':'a'}
          """)
  void deniesEveryRequestThatADroppedConditionCouldMatch(
      String action, String header, String sentAction, String sentHeader) {
    String intention = "{'SourceName':'web','Permissions':" + permissions(action, header) + "}";
    JsonNode expected = json(permissions(sentAction, sentHeader)).tree();

    JsonNode sent = WireDecoder.decode(Shapes.of("Intention"), encode("Intention", intention));

    assertThat(sent.path("Permissions")).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"1.7.3, deny", "1.20.0, deny", "1.20.1, allow", "1.21.4, allow", "2.0.0, allow"})
  void sendsAConditionOnlyToReleasesThatObeyIt(String release, String action) {
    JsonBody body =
        json("{'Permissions':" + permissions("allow", "{'Name':'r','Contains':'a'}") + "}");
    Shape all = Shapes.withAllFields("Intention").orElseThrow();
    Bytes _ = body.encoded(all); // an encoding for another agent must not be reused

    Bytes sent = body.encoded(Shapes.of("Intention", ConsulRelease.parse(release).orElseThrow()));

    JsonNode first = WireDecoder.decode(all, sent).at("/Permissions/0");
    assertThat(first.path("Action").asString()).isEqualTo(action);
    assertThat(first.at("/HTTP/Header/0").has("Contains")).isEqualTo(action.equals("allow"));
  }

  @Test
  void refusesAChainThatWouldNotRemoveAHeader() {
    String chain =
        "{'Chain':{'Nodes':{'r':{'Routes':[{'Definition':{'Destination':{'RequestHeaders':{'Remove':['x']}}}}]}}}}";

    assertThatThrownBy(() -> encode("DiscoveryChain.Get.reply", chain))
        .hasMessageContaining("RequestHeaders");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          mesh | {'TLS':{'Incoming':{'TLSMinVersion':'TLSv1_3'}}} | TLS
          mesh | {'HTTP':{'SanitizeXForwardedClientCert':true}} | HTTP
          ingress-gateway | {'TLS':{'Enabled':true,'TLSMinVersion':'TLSv1_3'}} | TLSMinVersion
          ingress-gateway | {'Listeners':[{'Port':1,'TLS':{'Enabled':true}}]} | TLS
          service-defaults | {'EnvoyExtensions':[{'Name':'builtin/ext-authz'}]} | EnvoyExtensions
          service-router | {'Routes':[{'Match':{'HTTP':{'CaseInsensitive':true}}}]} | CaseInsensitive
          """)
  void refusesAnEntryThatWouldLoseAProtection(String kind, String entry, String field) {
    assertThatThrownBy(() -> encode(kind, entry)).hasMessageContaining(field);
    assertThatThrownBy(() -> json("[" + entry + "]").parts(Shapes.of(kind)))
        .hasMessageContaining(field);
  }

  /// An imported snapshot may contain what a write would refuse.
  @Test
  void omitsTheTemplatesOnWhichAnAgentWouldPanic() {
    Shape role = Shapes.of("Role", ConsulRelease.line(21));
    String dns = "{'TemplateName':'builtin/dns'}";
    String stored =
        "{'TemplatedPolicies':[{'TemplateName':'builtin/later'},{'TemplateName':'builtin/node'},"
            + dns
            + "]}";

    assertThat(json(stored).encoded(role))
        .isEqualTo(json("{'TemplatedPolicies':[" + dns + "]}").encoded(role));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          12 | mesh | {'TLS':{'Incoming':{'TLSMinVersion':'TLSv1_3'}}} | TLSv1_3
          13 | mesh | {'HTTP':{'SanitizeXForwardedClientCert':true}} | true
          21 | mesh | {'HTTP':{'Incoming':{'RequestNormalization':{'MergeSlashes':true}}}} | true
          11 | ingress-gateway | {'TLS':{'SDS':{'ClusterName':'vault'}}} | vault
          12 | ingress-gateway | {'Listeners':[{'TLS':{'TLSMinVersion':'TLSv1_3'}}]} | TLSv1_3
          11 | service-splitter | {'Splits':[{'RequestHeaders':{'Remove':['secret']}}]} | secret
          15 | service-defaults | {'EnvoyExtensions':[{'Name':'builtin/ext-authz'}]} | ext-authz
          18 | service-router | {'Routes':[{'Match':{'HTTP':{'CaseInsensitive':true}}}]} | true
          """)
  void sendsAProtectionFromTheFirstReleaseThatObeysIt(
      int minor, String kind, String entry, String value) {
    Bytes sent = json(entry).encoded(Shapes.of(kind, ConsulRelease.line(minor)));

    assertThat(WireDecoder.decode(Shape.Scalar.ANY, sent).toString()).contains(value);
    assertThatThrownBy(() -> json(entry).encoded(Shapes.of(kind, ConsulRelease.line(minor - 1))))
        .hasMessageContaining("could widen access");
  }

  @Test
  void dropsHarmlessAndEmptyFields() {
    assertThat(encode("mesh", "{'TLS':{'Incoming':{}},'MaxRequestHeadersKB':9,'Meta':{'TLS':'a'}}"))
        .isEqualTo(encode("mesh", "{'Meta':{'TLS':'a'}}"));
  }
}
