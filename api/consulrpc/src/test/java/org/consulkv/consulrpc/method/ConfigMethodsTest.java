package org.consulkv.consulrpc.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigMethodsTest {
  private static Bytes get(String kind, String entry) {
    return new FakeApi(entry).send("ConfigEntry.Get", "{'Kind':'" + kind + "','Name':'n'}");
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
    var list = new FakeApi("[" + entry + "]");

    assertThatThrownBy(() -> get(kind, entry)).hasMessageContaining(field);
    assertThatThrownBy(() -> list.send("ConfigEntry.List", "{'Kind':'" + kind + "'}"))
        .hasMessageContaining(field);
  }

  @Test
  void dropsHarmlessAndEmptyFields() {
    assertThat(get("mesh", "{'TLS':{'Incoming':{}},'ValidateClusters':true,'Meta':{'TLS':'a'}}"))
        .isEqualTo(get("mesh", "{'Meta':{'TLS':'a'}}"));
  }

  @Test
  void refusesAnUnknownKindOfDeletion() {
    Bytes body = new MsgWriter().text("mesh").map(1).text("Op").text("delete-if").toBytes();
    var api = new FakeApi("{}");

    assertThatThrownBy(() -> api.send("ConfigEntry.Delete", new MsgWriter().raw(body).toBytes()))
        .hasMessageContaining("unknown Op");
  }
}
