package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Missing, `null` and empty fields are three different inputs, and are returned as such.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NullAndEmptyTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final RunningApi api = new RunningApi();
  private final RawClient client = connect();

  private RawClient connect() {
    try {
      return api.client();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @BeforeAll
  void registerChecks() throws IOException {
    register(
        """
        {"Node":"node1","SkipNodeUpdate":true,"Checks":[
          {"CheckID":"serfHealth","Status":"passing"},
          {"CheckID":"up","Status":"passing"},
          {"CheckID":"down","Status":"critical"}]}\
        """);
  }

  @AfterAll
  void close() throws IOException {
    client.close();
    api.close();
  }

  private void register(String body) throws IOException {
    Answer answer = client.put("/v1/catalog/register", body).answer();
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }

  private JsonNode read(String target) throws IOException {
    return JSON.readTree(client.get(target).answer().text());
  }

  private static String field(String name, String value) {
    return value.equals("absent") ? "" : "\"" + name + "\":" + value.replace('\'', '"') + ",";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          # Checks       | NodeChecks | ServiceChecks | answered: Checks | NodeChecks   | ServiceChecks
          absent         | absent     | absent        | absent           | ['serfHealth'] | null
          []             | absent     | absent        | absent           | []             | null
          null           | absent     | absent        | absent           | []             | null
          ['serfHealth'] | absent     | absent        | absent           | ['serfHealth'] | null
          ['up']         | absent     | absent        | ['up']           | ['serfHealth'] | null
          absent         | []         | absent        | absent           | []             | null
          absent         | null       | absent        | absent           | null           | null
          absent         | ['up']     | absent        | absent           | ['up']         | null
          ['up']         | []         | absent        | absent           | []             | null
          []             | ['up']     | absent        | absent           | ['up']         | null
          ['up']         | ['up']     | absent        | ['up']           | ['up']         | null
          ['serfHealth'] | ['up']     | absent        | ['serfHealth']   | ['up']         | null
          absent         | absent     | []            | absent           | ['serfHealth'] | []
          absent         | absent     | null          | absent           | ['serfHealth'] | null
          absent         | []         | [{'ID':'up'}] | absent           | []             | [{'ID':'up','Namespace':''}]
          """)
  void distinguishesNullAndEmptyListsOfChecks(
      String checks,
      String nodeChecks,
      String serviceChecks,
      String shownChecks,
      String shownNodeChecks,
      String shownServiceChecks)
      throws IOException {
    String body =
        "{"
            + field("Checks", checks)
            + field("NodeChecks", nodeChecks)
            + field("ServiceChecks", serviceChecks)
            + "\"Name\":\"x\"}";
    Answer created = client.put("/v1/session/create", body).answer();
    assertThat(created.status()).as(created.text()).isEqualTo(200);
    String id = JSON.readTree(created.text()).get("ID").stringValue();
    JsonNode session = read("/v1/session/info/" + id).get(0);
    shows(session, "Checks", shownChecks);
    shows(session, "NodeChecks", shownNodeChecks);
    shows(session, "ServiceChecks", shownServiceChecks);
  }

  @ParameterizedTest
  @CsvSource({"Checks", "NodeChecks"})
  void refusesUnknownAndCriticalChecksInEitherList(String list) throws IOException {
    Answer unknown = client.put("/v1/session/create", "{\"" + list + "\":[\"no\"]}").answer();
    assertThat(unknown.text()).isEqualTo("apply failed: Missing check 'no' registration");
    Answer critical = client.put("/v1/session/create", "{\"" + list + "\":[\"down\"]}").answer();
    assertThat(critical.text()).isEqualTo("apply failed: Check 'down' is in critical state");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          # given | node: Meta | service: Tags | Meta   | Tags as seen by service | Meta
          absent  | null       | []            | null   | []                      | {}
          null    | null       | []            | null   | []                      | {}
          empty   | {}         | []            | {}     | []                      | {}
          """)
  void distinguishesNullAndEmptyInTheCatalog(
      String given,
      String nodeMeta,
      String tags,
      String meta,
      String instanceTags,
      String instanceMeta)
      throws IOException {
    String map = given.equals("empty") ? "{}" : given;
    String list = given.equals("empty") ? "[]" : given;
    String node = "n-" + given;
    register(
        "{"
            + field("NodeMeta", map)
            + field("TaggedAddresses", map)
            + "\"Node\":\""
            + node
            + "\",\"Address\":\"a\",\"Service\":{"
            + field("Tags", list)
            + field("Meta", map)
            + field("TaggedAddresses", map)
            + "\"Service\":\"s-"
            + given
            + "\"}}");
    JsonNode both = read("/v1/catalog/node/" + node);
    shows(both.get("Node"), "Meta", nodeMeta);
    shows(both.get("Node"), "TaggedAddresses", nodeMeta);
    JsonNode service = both.get("Services").get("s-" + given);
    shows(service, "Tags", tags);
    shows(service, "Meta", meta);
    shows(service, "TaggedAddresses", "absent");
    JsonNode instance = read("/v1/catalog/service/s-" + given).get(0);
    shows(instance, "NodeMeta", nodeMeta);
    shows(instance, "ServiceTags", instanceTags);
    shows(instance, "ServiceMeta", instanceMeta);
  }

  @ParameterizedTest
  @CsvSource({"absent, null, null", "null, null, null", "empty, [], {}"})
  void distinguishesNullAndEmptyInPreparedQueries(String given, String list, String map)
      throws IOException {
    String listGiven = given.equals("empty") ? "[]" : given;
    String mapGiven = given.equals("empty") ? "{}" : given;
    String body =
        "{\"Name\":\"q-"
            + given
            + "\",\"Service\":{"
            + field("Tags", listGiven)
            + field("IgnoreCheckIDs", listGiven)
            + field("NodeMeta", mapGiven)
            + field("ServiceMeta", mapGiven)
            + "\"Failover\":{"
            + field("Datacenters", listGiven)
            + "\"NearestN\":0},\"Service\":\"s\"}}";
    client.send(
        "POST /v1/query HTTP/1.1\r\nHost: x\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n"
            + body);
    String id = JSON.readTree(client.answer().text()).get("ID").stringValue();
    JsonNode service = read("/v1/query/" + id).get(0).get("Service");
    shows(service, "Tags", list);
    shows(service, "IgnoreCheckIDs", list);
    shows(service, "NodeMeta", map);
    shows(service, "ServiceMeta", map);
    shows(service.get("Failover"), "Datacenters", list);
  }

  private static void shows(JsonNode object, String name, String expected) {
    JsonNode wanted = expected.equals("absent") ? null : JSON.readTree(expected.replace('\'', '"'));
    assertThat(object.get(name)).as(name + " of " + object).isEqualTo(wanted);
  }

  @ParameterizedTest
  @CsvSource({
    "absent, 15000000000",
    "null, 15000000000",
    "0, 0",
    "10, 10000000000",
    "999, 999000000000",
    "1000, 1000",
    "20000000000, 20000000000",
    "\"0s\", 0",
    "\"1ms\", 1000000",
    "\"61s\", 61000000000",
    "\"2h\", 7200000000000",
  })
  void acceptsEveryFormOfTheLockDelay(String given, long nanos) throws IOException {
    String body = "{" + field("LockDelay", given) + "\"Name\":\"x\"}";
    Answer created = client.put("/v1/session/create", body).answer();
    assertThat(created.status()).as(created.text()).isEqualTo(200);
    String id = JSON.readTree(created.text()).get("ID").stringValue();
    assertThat(read("/v1/session/info/" + id).get(0).get("LockDelay").longValue()).isEqualTo(nanos);
  }

  @ParameterizedTest
  @CsvSource({"absent, 200", "null, 200", "'\"\"', 500", "'\"node1\"', 200", "'\"other\"', 500"})
  void usesTheAgentsNodeOnlyIfNoneIsGiven(String given, int status) throws IOException {
    String body = "{" + field("Node", given) + "\"Name\":\"x\"}";
    assertThat(client.put("/v1/session/create", body).answer().status()).isEqualTo(status);
  }
}
