package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.StreamClient.NDJSON;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.server.cluster.operator.LoadOperations;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class EventStreamTest {
  private static final ForwardingCluster CLUSTER = new ForwardingCluster();
  private static final RunningApi API = CLUSTER.leader;
  private static final RunningApi SECURED = RunningApi.secured();
  private static final String LARGE = "x".repeat(500_000);

  private final List<StreamClient> opened = new ArrayList<>();

  @AfterEach
  void closeStreamsAndAwaitTheEndOfTheirPolls() throws IOException {
    for (StreamClient stream : opened) {
      stream.close();
    }
    Await.until(() -> API.parked() + SECURED.parked() + CLUSTER.otherDatacenter.parked() == 0);
  }

  @AfterAll
  static void stop() {
    CLUSTER.close();
    SECURED.close();
  }

  private StreamClient open(RawClient client, String target, String... headers) throws IOException {
    opened.add(new StreamClient(client, target, headers));
    return opened.getLast();
  }

  private static void put(RunningApi api, String path, String body) {
    assertThat(api.send(RunningApi.MANAGEMENT, "PUT", "/v1/" + path, body).status()).isEqualTo(200);
  }

  @Test
  void sendsEachNewResultAsAnOrdinaryReadReturnsIt() throws IOException {
    StreamClient stream = open(API.client(), "/v1/kv/one?pretty", NDJSON);
    JsonNode missing = stream.next("result");
    put(API, "kv/one", "1");

    assertThat(missing.path("Status").asInt()).isEqualTo(404);
    assertThat(missing.path("Result").isNull()).isTrue();
    JsonNode event = stream.next("result");
    RawClient.Answer read = API.send("", "GET", "/v1/kv/one", "");
    assertThat(event.path("Result")).isEqualTo(StreamClient.JSON.readTree(read.text()));
    assertThat(event.path("Index").asString()).isEqualTo(read.header("x-consul-index"));
  }

  @Test
  void framesServerSentEventsAndPrefersLastEventIdToTheIndex() throws IOException {
    put(API, "kv/sse/a", "1");
    long first = API.index();
    put(API, "kv/sse/a?flags=18446744073709551615", "2");
    StreamClient stream =
        open(
            API.client(),
            "/v1/kv/sse/?recurse&index=1",
            "Accept: text/event-stream",
            "Last-Event-ID: " + first);

    assertThat(stream.head.header("content-type")).isEqualTo("text/event-stream");
    assertThat(stream.line()).isEqualTo("event: put");
    assertThat(stream.line()).startsWith("id: " + API.index() + "-");
    assertThat(stream.line())
        .startsWith("data: {\"Type\":\"put\"")
        .contains("\"PrevIndex\":" + first, "\"Flags\":18446744073709551615", "\"Value\":\"Mg==\"");
    assertThat(stream.line()).isEmpty();
  }

  @Test
  void pausesWhileTheLimitOfItsTokenRefusesPolls() throws IOException {
    String secret = SECURED.token("key_prefix \"limited\" { policy = \"read\" }");
    String accessor =
        StreamClient.JSON
            .readTree(SECURED.send(secret, "GET", "/v1/acl/token/self", "").text())
            .path("AccessorID")
            .asString();
    SECURED
        .server
        .gateway()
        .execute(Envelope.ofSystem(), new LoadOperations.SetLimit(accessor, 1))
        .join();
    StreamClient stream = open(SECURED.client(), "/v1/kv/limited?token=" + secret, NDJSON);
    stream.next("result"); // has used up the limit, so the next poll is refused
    Await.until(() -> SECURED.parked() == 1);

    put(SECURED, "kv/limited", "1");

    assertThat(stream.next("result").path("Status").asInt()).isEqualTo(200);
  }

  @Test
  void sendsOnlyHeartbeatsToAClientThatIsUpToDate() throws IOException {
    put(API, "kv/idle", "1");
    String target = "/v1/kv/idle?wait=1ms&index=" + API.index();
    open(API.client(), target, NDJSON);
    open(API.client(), target + "&recurse", NDJSON);

    for (StreamClient stream : opened) {
      stream.next("heartbeat");
      stream.next("heartbeat");
    }
  }

  @Test
  void startsOverFromAnIndexThatTheClusterHasNotReached() throws IOException {
    put(API, "kv/future", "1");
    String target = "/v1/kv/future?stale&index=18446744073709551615";

    assertThat(open(API.client(), target + "&recurse", NDJSON).nextState())
        .containsExactly("future");
    open(API.client(), target, NDJSON).next("result");
  }

  @Test
  void streamsUserEventsAndLocalServices() throws IOException {
    put(API, "agent/service/register", "{\"Name\":\"local\",\"Port\":1}");
    StreamClient service = open(API.client(), "/v1/agent/service/local", NDJSON);
    StreamClient events = open(API.client(), "/v1/event/list", NDJSON);
    service.next("result");
    events.next("result");

    put(API, "agent/service/register", "{\"Name\":\"local\",\"Port\":2}");
    assertThat(service.next("result").at("/Result/Port").asInt()).isEqualTo(2);
    put(API, "agent/service/deregister/local", "");
    assertThat(service.next("error").path("Status").asInt()).isEqualTo(404);
    for (int count = 1; count <= 5; count++) {
      put(API, "event/fire/deploy", "");
      assertThat(events.next("result").path("Result")).hasSize(count);
    }
  }

  @Test
  void relaysLongEventsFromAnotherDatacenterThroughAClientAgent() throws IOException {
    for (int i = 0; i < 3; i++) {
      put(CLUSTER.otherDatacenter, "kv/far/" + i, LARGE);
    }
    StreamClient changes = open(CLUSTER.toClientAgent(), "/v1/kv/far/?recurse&dc=dc2", NDJSON);
    String whole = "/v1/kv/far/?recurse&dc=dc2&limit=9";
    JsonNode first = open(CLUSTER.toClientAgent(), whole, NDJSON).next("result");
    StreamClient resumed =
        open(CLUSTER.toClientAgent(), whole + "&index=" + first.path("Index"), NDJSON);

    assertThat(changes.nextState()).containsExactly("far/0", "far/1", "far/2");
    assertThat(first.path("Result")).hasSize(3);
    resumed.next("heartbeat");
    put(CLUSTER.otherDatacenter, "kv/far/3", "");
    assertThat(changes.next("put").path("Key").asString()).isEqualTo("far/3");
    assertThat(resumed.next("result").path("Result")).hasSize(4);
  }

  @Test
  void resetsAClientThatReadsTooSlowlyButNotOneOfAQuietPrefix() throws IOException {
    StreamClient slow = open(API.client(), "/v1/kv/busy/?recurse", NDJSON);
    StreamClient quiet = open(API.client(), "/v1/kv/quiet/?recurse", NDJSON);
    slow.nextState();
    quiet.nextState();
    Await.until(() -> API.parked() == 2);
    for (int i = 0, missed = 0; missed < 40; i++) { // 20 MB: more than the change log holds
      put(API, "kv/busy/a", LARGE + i);
      missed = API.parked() == 1 ? missed + 1 : 0;
    }
    put(API, "kv/quiet/a", "");

    quiet.next("put");
    long index = 0;
    for (JsonNode event = slow.next(); event.has("Key"); event = slow.next()) {
      assertThat(event.path("PrevIndex").asLong()).isEqualTo(index);
      index = event.path("Index").asLong();
    }
    assertThat(slow.next("put").path("ID").asString()).isEqualTo("0");
    slow.next("sync");
  }

  @Test
  void showsWhatTheTokenMayReadNowAndEndsWithIt() throws IOException {
    String secret = SECURED.token("key_prefix \"app/a\" { policy = \"read\" }");
    JsonNode token =
        StreamClient.JSON.readTree(SECURED.send(secret, "GET", "/v1/acl/token/self", "").text());
    String target = "/v1/kv/app/?token=" + secret;
    put(SECURED, "kv/app/b", "");
    StreamClient changes = open(SECURED.client(), target + "&recurse", NDJSON);
    assertThat(changes.nextState()).isEmpty();

    String set = "{\"KV\":{\"Verb\":\"set\",\"Value\":\"MQ==\",\"Key\":\"app/";
    put(SECURED, "txn", "[" + set + "b\"}}," + set + "a\"}}," + set + "c\"}}]");
    JsonNode visible = changes.next("put");
    assertThat(visible.toString()).contains("\"app/a\"", "\"Position\":0,\"Last\":true");
    String resume = "Last-Event-ID: " + visible.path("ID").asString();
    open(SECURED.client(), target + "&recurse", NDJSON, resume).next("heartbeat");
    StreamClient keys = open(SECURED.client(), target + "&keys", NDJSON);
    assertThat(keys.next("result").toString())
        .endsWith("\"Filtered\":true,\"Result\":[\"app/a\"]}");

    Await.until(() -> SECURED.parked() == 3);
    put(
        SECURED,
        "acl/policy/" + token.at("/Policies/0/ID").asString(),
        "{\"Name\":\"other\",\"Rules\":\"key \\\"app/b\\\" { policy = \\\"read\\\" }\"}");
    assertThat(changes.nextState()).containsExactly("app/b");
    assertThat(keys.next("result").path("Result")).hasToString("[\"app/b\"]");
    assertThat(open(SECURED.client(), target + "&recurse", NDJSON, resume).nextState())
        .containsExactly("app/b");

    SECURED.send(
        RunningApi.MANAGEMENT,
        "DELETE",
        "/v1/acl/token/" + token.path("AccessorID").asString(),
        "");
    put(SECURED, "kv/app/b", "after the revocation");
    for (StreamClient stream : List.of(changes, keys)) {
      assertThat(stream.next("error").path("Status").asInt()).isEqualTo(403);
      assertThat(stream.line()).isNull();
    }
    assertThat(open(SECURED.client(), target + "&recurse", NDJSON).head.status()).isEqualTo(403);
  }

  @Test
  void followsTheOwnTokenUntilItIsDeleted() throws IOException {
    String self = "/v1/acl/token/self?token=" + SECURED.token("operator = \"read\"");
    Await.until(() -> SECURED.parked() == 0);
    StreamClient stream = open(SECURED.client(), self, NDJSON);
    String path = "acl/token/" + stream.next("result").at("/Result/AccessorID").asString();
    Await.until(() -> SECURED.parked() == 1);

    put(SECURED, path, "{\"Description\":\"changed\"}");
    assertThat(stream.next("result").at("/Result/Description").asString()).isEqualTo("changed");

    SECURED.send(RunningApi.MANAGEMENT, "DELETE", "/v1/" + path, "");
    assertThat(stream.next("error").path("Status").asInt()).isEqualTo(403);
    assertThat(stream.line()).isNull();
    assertThat(SECURED.send("", "GET", self + "&index=999999", "").status()).isEqualTo(403);
  }

  @Test
  void resetsAfterARestoreAndEndsWhenTheAgentStops() throws IOException {
    try (RunningApi api = new RunningApi();
        RawClient client = api.client()) {
      put(api, "kv/saved", "");
      byte[] saved = client.get("/v1/snapshot").answer().bytes();
      put(api, "kv/unsaved", "");
      StreamClient changes = open(api.client(), "/v1/kv/?recurse", NDJSON);
      StreamClient keys = open(api.client(), "/v1/kv/?keys", NDJSON);
      changes.nextState();
      keys.next("result");

      client.send(
          "PUT /v1/snapshot HTTP/1.1\r\nHost: a\r\nContent-Length: " + saved.length + "\r\n\r\n");
      assertThat(client.send(saved).answer().status()).isEqualTo(200);
      assertThat(changes.nextState()).containsExactly("saved");
      assertThat(keys.next("result").path("Result")).hasToString("[\"saved\"]");
      api.http.stop(Duration.ofSeconds(30));
      assertThat(changes.next("error").path("Status").asInt()).isEqualTo(503);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raw",
        "wait=x",
        "index=1.2",
        "recurse&index=-1",
        "recurse&index=1.",
        "recurse&index=99999999999999999999",
        "recurse&stale&consistent"
      })
  void refusesMalformedParameters(String query) throws IOException {
    assertThat(open(API.client(), "/v1/kv/a?" + query, NDJSON).head.status()).isEqualTo(400);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          catalog/nodes | */*                                          | application/json
          catalog/nodes | application/x-ndjson, application/json       | application/json
          catalog/nodes | text/event-stream;q=0                        | application/json
          catalog/nodes | application/json;q=0.5, Text/Event-Stream    | text/event-stream
          catalog/nodes | text/event-stream; q=0.9,application/x-ndjson | application/x-ndjson
          status/leader | text/event-stream                            | application/json
          """)
  void streamsOnlyIfTheClientPrefersIt(String path, String accept, String type) throws IOException {
    assertThat(open(API.client(), "/v1/" + path, "Accept: " + accept).head.header("content-type"))
        .isEqualTo(type);
  }
}
