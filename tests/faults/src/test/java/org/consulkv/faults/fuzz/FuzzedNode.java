package org.consulkv.faults.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Ports;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;

/// A server that receives malformed input, with the checks that must hold afterwards.
///
/// Threading: confined to one thread.
final class FuzzedNode implements AutoCloseable {
  /// Names of classes, which must not appear in responses or in the log.
  private static final Pattern INTERNALS =
      Pattern.compile(
          "\\b(java|javax|jdk|sun|io\\.netty|org\\.consulkv|org\\.apache|com\\.google|tools\\.jackson)\\.[a-z]+\\.\\w|[a-z](Exception|(?<!StaleIf)Error)\\b|\\tat"
              + " \\w");

  /// An error that reports a malformed message of a client. Consul logs these as errors, too.
  private static final Pattern MALFORMED_MESSAGE =
      Pattern.compile(
          "(unrecognized RPC byte|memberlist: failed to receive): .*"
              + " address=/?127\\.0\\.0\\.1:\\d+$");

  /// Occurs in stored data, and in no request. Base64 encodes it as a repetition of `enp6`.
  static final String CONFIDENTIAL = "zzzzzzzzzzzz";

  private static final String CLOSE = " HTTP/1.0\r\nHost: x\r\n";

  /// Number of equal states in a row after which no earlier request has further effects.
  private static final int STABLE_READS = 10;

  private final Node node;
  private final Client client;
  private final BufferedReader log;
  private final List<String> ids = new ArrayList<>();
  private final Bytes snapshot;

  FuzzedNode(NodeSettings settings) {
    node = new Node(settings.with("disable_coordinates", "true")).start();
    client = node.client();
    try {
      log = Files.newBufferedReader(settings.log(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    node.awaitRegistered();
    createObjects();
    snapshot = snapshot();
  }

  Ports ports() {
    return node.settings().ports();
  }

  /// Ids of sessions and nodes that exist.
  List<String> ids() {
    return ids;
  }

  Client client() {
    return client;
  }

  long pid() {
    return node.pid();
  }

  String name() {
    return node.settings().name();
  }

  /// The id of the server itself.
  String nodeId() {
    return client
        .get("/v1/agent/self")
        .reply()
        .body()
        .replaceAll("(?s).*\"NodeID\":\\s*\"([^\"]+)\".*", "$1");
  }

  private void createObjects() {
    // Otherwise an agent that has a leaf certificate creates the authority again after each reset.
    assertThat(client.get("/v1/connect/ca/roots", TimeLimits.RESPONSE).reply().status())
        .isEqualTo(200);
    for (String key : List.of("a", "a/b", "x/y/z", "é", "lock")) {
      client.put("/v1/kv/" + Client.escape(key), CONFIDENTIAL + key).reply();
    }
    put(
        "/v1/catalog/register",
        "{\"Node\":\"n2\",\"Address\":\"127.0.0.2\",\"Service\":{\"Service\":\"web\",\"Tags\":[\""
            + CONFIDENTIAL
            + "\"]}}");
    ids.add(id(put("/v1/session/create", "{\"Name\":\"" + CONFIDENTIAL + "\"}")));
    ids.add(id(put("/v1/session/create", "{\"Behavior\":\"delete\"}")));
    ids.add("n2");
    ids.add("1");
    put("/v1/kv/lock?acquire=" + ids.getFirst(), "held");
  }

  private String put(String path, String body) {
    Answer.Reply reply = client.put(path, body).reply();
    assertThat(reply.status()).as(reply.body()).isEqualTo(200);
    return reply.body();
  }

  private static String id(String body) {
    return body.replaceAll(".*\"ID\":\\s*\"([^\"]+)\".*", "$1").strip();
  }

  private Bytes snapshot() {
    Exchange exchange = http("GET /v1/snapshot" + CLOSE + "\r\n", Bytes.EMPTY);
    String[] parts = exchange.answer().split("\r\n\r\n", 2);
    assertThat(parts[0]).contains(" 200 ");
    return bytes(parts[1]);
  }

  private Exchange http(String head, Bytes body) {
    Bytes request =
        new MessageBuilder()
            .add(head.replace(CLOSE, CLOSE + "X-Consul-Token: " + node.settings().token() + "\r\n"))
            .add(body)
            .toBytes();
    return Exchange.with(ports().http(), request, TimeLimits.RESPONSE, _ -> false);
  }

  /// Restores the initial state.
  void reset() {
    client.put("/v1/agent/maintenance?enable=false", "").reply();
    remove("/v1/agent/services", "/v1/agent/service/deregister/");
    remove("/v1/agent/checks", "/v1/agent/check/deregister/");
    String head = "PUT /v1/snapshot" + CLOSE + "Content-Length: " + snapshot.length();
    assertThat(http(head + "\r\n\r\n", snapshot).answer()).contains(" 200 ");
  }

  private void remove(String list, String deregister) {
    try {
      new ObjectMapper()
          .readTree(client.get(list).reply().body())
          .propertyNames()
          .forEach(id -> client.put(deregister + Client.escape(id), "").reply());
    } catch (JacksonException e) {
      throw new AssertionError("no JSON from " + list, e);
    }
  }

  /// Waits until no earlier request has further effects.
  void awaitStableState() {
    String[] last = {""};
    int[] equal = {0};
    Await.until(() -> {
      String now = state();
      equal[0] = now.equals(last[0]) ? equal[0] + 1 : 0;
      last[0] = now;
      return equal[0] >= STABLE_READS;
    });
  }

  /// The checksum of the replicated state and the local services and checks of the agent.
  String state() {
    String checksums = client.get("/v1/operator/raft/checksums").reply().body();
    int end = checksums.indexOf('}');
    return checksums.substring(checksums.indexOf("\"Checksum\""), end)
        + client.get("/v1/agent/services").reply().body()
        + client.get("/v1/agent/checks").reply().body();
  }

  /// Asserts that a response does not expose names of classes.
  static void assertNoInternals(String answer, Object input) {
    assertThat(INTERNALS.matcher(answer).find())
        .as(() -> "names a class: " + Exchange.printable(bytes(answer)) + "\nafter: " + input)
        .isFalse();
  }

  private static Bytes bytes(String answer) {
    return Bytes.owning(answer.getBytes(ISO_8859_1));
  }

  /// Asserts that other clients are served and that no unexpected error was logged.
  void assertHealthy() {
    assertThat(client.put("/v1/kv/healthy", "yes", TimeLimits.RESPONSE).reply().body())
        .startsWith("true");
    assertThat(client.get("/v1/kv/healthy?raw", TimeLimits.RESPONSE).reply().body())
        .isEqualTo("yes");
    try {
      List<String> failures = new ArrayList<>();
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        if ((line.contains("[ERROR]") && !MALFORMED_MESSAGE.matcher(line).find())
            || line.startsWith("\tat ")
            || INTERNALS.matcher(line).find()) {
          failures.add(line);
        }
      }
      assertThat(failures).isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    node.close();
    try {
      log.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
