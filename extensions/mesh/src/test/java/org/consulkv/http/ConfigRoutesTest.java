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
class ConfigRoutesTest {
  private final RunningApi api = new RunningApi();

  @AfterAll
  void close() {
    api.close();
  }

  /// @param returned without spaces and indexes
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"kind":"service-defaults","name":"n1","mesh_gateway":{"mode":"local"}} | service-defaults/n1 | {"Kind":"service-defaults","Name":"n1","Protocol":"","TransparentProxy":{},"MeshGateway":{"Mode":"local"},"Expose":{}}
          {"Kind":"service-defaults","Name":"n2","Protocol":"HTTP","Meta":{},"ExternalSNI":null,"Namespace":"default"} | service-defaults/N2 | {"Kind":"service-defaults","Name":"n2","Protocol":"http","TransparentProxy":{},"MeshGateway":{},"Expose":{}}
          {"Kind":"service-defaults","Name":"n3","Expose":{"Checks":"true","Paths":[{"Path":"/a","ListenerPort":"80"}]}} | service-defaults/n3 | {"Kind":"service-defaults","Name":"n3","Protocol":"","TransparentProxy":{},"MeshGateway":{},"Expose":{"Checks":true,"Paths":[{"ListenerPort":80,"Path":"/a"}]}}
          {"Kind":"proxy-defaults","Name":"global","Config":{"x_y":1.5,"l":[1,{"A":null}]}} | proxy-defaults/global | {"Kind":"proxy-defaults","Name":"global","Config":{"x_y":1.5,"l":[1,{"A":null}]},"TransparentProxy":{},"MeshGateway":{},"Expose":{}}
          {"Kind":"service-resolver","Name":"r","ConnectTimeout":90000000000,"Failover":{"*":{"Datacenters":["dc2"]}}} | service-resolver/r | {"Kind":"service-resolver","Name":"r","Failover":{"*":{"Datacenters":["dc2"]}},"ConnectTimeout":"1m30s"}
          {"Kind":"ingress-gateway","Name":"i","Listeners":[{"Port":1,"Services":[{"Name":"web"}]}]} | ingress-gateway/i | {"Kind":"ingress-gateway","Name":"i","TLS":{"Enabled":false},"Listeners":[{"Port":1,"Protocol":"tcp","Services":[{"Name":"web","Hosts":null}]}]}
          {"Kind":"mesh"} | mesh/mesh | {"Kind":"mesh","TransparentProxy":{"MeshDestinationsOnly":false}}
          {"Kind":"service-intentions","Name":"*","Sources":[{"Name":"*","Action":"deny"},{"Name":"a","Action":"allow"}]} | service-intentions/* | {"Kind":"service-intentions","Name":"*","Sources":[{"Name":"a","Action":"allow","Precedence":6,"Type":"consul"},{"Name":"*","Action":"deny","Precedence":5,"Type":"consul"}]}
          """)
  void returnsEntriesNormalized(String entry, String path, String returned) throws IOException {
    try (RawClient client = api.client()) {
      assertThat(client.put("/v1/config", entry).answer().text()).isEqualTo("true\n");
      Answer answer = client.get("/v1/config/" + path).answer();
      assertThat(
              answer.text().replaceAll("\\s", "").replaceAll(",\"(Create|Modify)Index\":\\d+", ""))
          .isEqualTo(returned);
      // writing the returned entry does not change it
      assertThat(client.put("/v1/config", answer.text()).answer().status()).isEqualTo(200);
      assertThat(client.get("/v1/config/" + path).answer().text()).isEqualTo(answer.text());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"Kind":"service-defaults","Name":"x","MeshGateway":{"Frob":1}} | 400 | invalid config key "MeshGateway.Frob"
          {"Kind":"service-defaults","Name":"x","A":1,"B":2} | 400 | 2 errors occurred
          {"Kind":"service-defaults","Name":"x","Expose":{"Paths":[{"ListenerPort":"a"}]}} | 400 | 'Expose.Paths[0].ListenerPort' expected a whole number
          {"Kind":"service-defaults","Name":"x","Namespace":"other"} | 400 | invalid config key "Namespace"
          {"Kind":"proxy-defaults","Name":"x"} | 500 | only "global" is supported
          {"Kind":"service-resolver","Name":"x","ConnectTimeout":"soon"} | 400 | ConnectTimeout
          {"Kind":"service-splitter","Name":"x","Splits":[{"Weight":33.33},{"Weight":66.66,"Service":"y"}]} | 500 | must be 100, not 99.990000
          {"Kind":"service-router","Name":"x","Routes":[{},{"Match":{"HTTP":{"PathPrefix":"a"}}}]} | 500 | Route[1] PathPrefix
          {"Kind":"terminating-gateway","Name":"x","Services":[{"Name":"a"},{"Name":"a"}]} | 500 | more than once
          {"Kind":["mesh"]} | 400 | Kind value in payload is not a string
          {"kind":null} | 400 | Kind value in payload is not a string
          "mesh" | 400 | expected a JSON object, got a string
          """)
  void refusesInvalidEntries(String entry, int status, String problem) throws IOException {
    long before = api.index();
    try (RawClient client = api.client()) {
      Answer answer = client.put("/v1/config", entry).answer();
      assertThat(answer.text()).contains(problem);
      assertThat(answer.status()).isEqualTo(status);
    }
    assertThat(api.index()).isEqualTo(before);
  }

  @Test
  void blocksUntilAMissingEntryIsWritten() throws IOException {
    try (RawClient waiting = api.client();
        RawClient writer = api.client()) {
      Answer missing = waiting.get("/v1/config/service-defaults/late").answer();
      assertThat(missing.status()).isEqualTo(404);
      assertThat(missing.text())
          .isEqualTo("Config entry not found for \"service-defaults\" / \"late\"");
      String index = missing.header("X-Consul-Index");
      waiting.get("/v1/config/service-defaults/late?wait=60s&index=" + index);
      writer.put("/v1/config", "{\"Kind\":\"service-defaults\",\"Name\":\"late\"}").answer();
      assertThat(waiting.answer().text()).contains("\"late\"");
    }
  }
}
