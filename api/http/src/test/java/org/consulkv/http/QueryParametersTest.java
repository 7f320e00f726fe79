package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/// Parameters of single endpoints, with the statuses and messages of Consul.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueryParametersTest {
  private final RunningApi api = new RunningApi();
  private final RawClient client = connect();

  private RawClient connect() {
    try {
      return api.client();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @AfterAll
  void close() throws IOException {
    client.close();
    api.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          GET /v1/status/leader?stale&consistent | 400 | Cannot specify ?stale with ?consistent, conflicting semantics.
          GET /v1/status/peers?max_stale=1s&consistent | 400 | Cannot specify ?stale with ?consistent, conflicting semantics.
          GET /v1/status/peers?wait=soon | 400 | Invalid wait time
          GET /v1/catalog/datacenters?cached&consistent | 400 | Cannot specify ?cached with ?consistent, conflicting semantics.
          GET /v1/operator/raft/configuration?consistent&stale=false | 400 | Cannot specify ?stale with ?consistent, conflicting semantics.
          GET /v1/operator/autopilot/configuration?stale&consistent | 400 | Cannot specify ?stale with ?consistent, conflicting semantics.
          GET /v1/agent/members?segment=alpha | 500 | Network segments are not supported in this version of Consul
          GET /v1/agent/members?segment=_ALL | 500 | Network segments are not supported in this version of Consul
          GET /v1/agent/checks?filter=status==passing | 500 | Selector "status" is not valid
          GET /v1/agent/services?filter=status==passing | 500 | Failed to create boolean expression evaluator: Selector "status" is not valid
          GET /v1/query/q/execute?connect=yes | 500 | Error parsing 'connect' value: Invalid connect "yes": must be true or false
          GET /v1/query/q/execute?limit=1.5 | 500 | Bad limit: Invalid limit "1.5": must be a whole number from -2147483648 to 2147483647
          PUT /v1/event/fire/e?tag=a | 500 | Cannot provide tag filter without service filter
          PUT /v1/event/fire/e?node=[ | 500 | Invalid node filter: error parsing regexp: missing closing ]: `[`
          """)
  void refusesInvalidParameters(String request, int status, String message) throws IOException {
    String head = " HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n";
    Answer answer = client.send(request + head).answer();
    assertThat(answer.text()).isEqualTo(message);
    assertThat(answer.status()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({
    "'', node1",
    "?wan, node1",
    "?wan=, node1",
    "?wan=1, node1.dc1",
    "?wan=true, node1.dc1",
    "?segment=, node1",
    "?segment=_all, node1"
  })
  void listsMembersOfTheWanPoolIfWanHasAValue(String parameters, String name) throws IOException {
    assertThat(get("/v1/agent/members" + parameters).text()).contains("\"" + name + "\"");
  }

  @Test
  void filtersMembers() throws IOException {
    String path = "/v1/agent/members?filter=";
    assertThat(get(path + "Name==node1").text()).contains("node1");
    assertThat(get(path + "Name==other").text().strip()).isEqualTo("[]");
    assertThat(get(path + "Nmae==other").text()).contains("Selector \"Nmae\" is not valid");
  }

  @Test
  void reportsCacheHitsOfDatacenters() throws IOException {
    String path = "/v1/catalog/datacenters";
    assertThat(get(path + "?cached").header("X-Cache")).isEqualTo("MISS");
    Answer again = get(path + "?cached&pretty");
    assertThat(again.header("X-Cache")).isEqualTo("HIT");
    assertThat(again.header("Age")).isEqualTo("0");
    assertThat(get(path).header("X-Cache")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"Node":"n","Coord":{"Vec":[0,0,0,0,0,0,0]}} | 500 | incompatible coordinate
          {"Node":"n","Coord":{"Vec":[0,0,0,0,0,0,0,0,0]}} | 500 | incompatible coordinate
          {"Node":"n","Coord":{"Height":1e999}} | 400 | Coord.Height must be a number
          {"Node":"n","Coord":{"Vec":[-1e999]}} | 400 | Coord.Vec must be a number
          """)
  void refusesCoordinatesWithoutDistances(String body, int status, String message)
      throws IOException {
    Answer answer = client.put("/v1/coordinate/update", body).answer();
    assertThat(answer.text()).endsWith(message);
    assertThat(answer.status()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({
    "pppp, 0 1 2 3",
    "cpcp, 3 1",
    "cccc, ''",
    "pccc, 0",
    "cccp, 3",
    "cppp, 3 1 2",
    "pcpc, 0 2",
    "ccpp, 3 2"
  })
  void replacesFailingInstancesByTheLastOnes(String statuses, String order) throws IOException {
    for (int i = 0; i < statuses.length(); i++) {
      String body =
          """
          {"Node":"gap%1$d","Address":"10.0.0.1","Service":{"ID":"gap","Service":"gap"},
           "Check":{"CheckID":"c","Name":"c","Status":"%2$s","ServiceID":"gap"}}\
          """
              .formatted(i, statuses.charAt(i) == 'p' ? "passing" : "critical");
      assertThat(client.put("/v1/catalog/register", body).answer().status()).isEqualTo(200);
    }
    List<String> nodes =
        new ObjectMapper()
            .readTree(get("/v1/health/service/gap?passing").text()).findValues("Node").stream()
                .filter(node -> node.isObject())
                .map(node -> node.get("Node").stringValue().substring(3))
                .toList();
    assertThat(String.join(" ", nodes)).isEqualTo(order);
  }

  private Answer get(String target) throws IOException {
    return client.get(target).answer();
  }
}
