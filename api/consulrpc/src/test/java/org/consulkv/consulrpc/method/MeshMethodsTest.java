package org.consulkv.consulrpc.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import org.consulkv.consulrpc.wire.JsonBody;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeshMethodsTest {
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
    JsonNode expected = new JsonBody(FakeApi.json(permissions(sentAction, sentHeader))).tree();

    JsonNode matched =
        new FakeApi("{'db':[" + intention + "]}")
            .call("Intention.Match", "{'Match':{'Entries':[{'Name':'db'}]}}");
    JsonNode listed = new FakeApi("[" + intention + "]").call("Intention.List", "{}");

    assertThat(matched.at("/Matches/0/0/Permissions")).isEqualTo(expected);
    assertThat(listed.at("/Intentions/0/Permissions")).isEqualTo(expected);
  }

  @Test
  void refusesAChainThatWouldNotRemoveAHeader() {
    var api =
        new FakeApi(
            "{'Chain':{'Nodes':{'r':{'Routes':[{'Definition':{'Destination':{'RequestHeaders':{'Remove':['x']}}}}]}}}}");

    assertThatThrownBy(() -> api.send("DiscoveryChain.Get", "{'Name':'db'}"))
        .hasMessageContaining("RequestHeaders");
  }
}
