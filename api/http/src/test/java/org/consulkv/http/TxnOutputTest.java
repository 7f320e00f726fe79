package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.OutputBudget;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Transactions whose results are much longer than their requests.
@Isolated
class TxnOutputTest {
  private static final int READS = 8;

  private final ForwardingCluster agents = new ForwardingCluster();

  @BeforeEach
  void store() throws IOException {
    try (RawClient client = agents.leader.client()) {
      client.put("/v1/kv/long", "x".repeat(500_000)).answer();
    }
  }

  @AfterEach
  void close() {
    agents.close();
  }

  private RawClient to(String agent) throws IOException {
    return switch (agent) {
      case "follower" -> agents.toFollower();
      case "client" -> agents.toClientAgent();
      default -> agents.leader.client();
    };
  }

  private static String operation(String verb, String key) {
    return "{\"KV\":{\"Verb\":\"" + verb + "\",\"Key\":\"" + key + "\"}}";
  }

  @ParameterizedTest
  @CsvSource({
    "leader,get-tree,cas", "leader,get,cas", "leader,get-tree,get-or-empty",
    "follower,get-tree,cas", "follower,get,cas", "follower,get,get-or-empty",
    "client,get-tree,cas", "client,get,cas", "client,get-tree,get-or-empty"
  })
  void streamsLongResultsAndWritesOnce(String agent, String read, String last) throws IOException {
    String reads = String.join(",", Collections.nCopies(READS, operation(read, "long")));
    long index = agents.leader.index();
    try (RawClient client = to(agent)) {
      Answer answer =
          client.put("/v1/txn", "[" + reads + "," + operation(last, "mine") + "]").answer();

      assertThat(answer.status()).isEqualTo(200);
      assertThat(answer.header("Transfer-Encoding")).isEqualTo("chunked");
      assertThat(answer.text().split("\"long\"", -1).length - 1).isEqualTo(READS);
      assertThat(answer.text().contains("\"mine\"")).isTrue();
    }
    assertThat(agents.leader.index() - index).isEqualTo(last.equals("cas") ? 1 : 0);
  }

  @Test
  void listsTheTreeAsItWasAfterThePrecedingOperation() throws IOException {
    String body =
        String.join(
            ",",
            operation("set", "t/1"),
            operation("get-tree", "t/"),
            operation("set", "t/2"),
            operation("delete", "t/1"),
            operation("get-tree", "t/"),
            operation("delete-tree", "t/"),
            operation("get-tree", "t/"));
    try (RawClient client = agents.toClientAgent()) {
      String text = client.put("/v1/txn", "[" + body + "]").answer().text();

      assertThat(text.replaceAll("(?s).*?\"(t/.)\"|.+", "$1")).isEqualTo("t/1t/1t/2t/2");
    }
  }

  @Test
  void forwardsReadsAsStreamsWhileResponsesUseMuchMemory() throws IOException {
    var much = OutputBudget.PROCESS.charge(HeapShare.OUTPUT.bytes() + 1, OutputBudget.Shared.NONE);
    try (RawClient client = agents.toClientAgent()) {
      Answer answer = client.put("/v1/txn", "[" + operation("get", "long") + "]").answer();

      assertThat(answer.header("Transfer-Encoding")).isEqualTo("chunked");
      assertThat(answer.text().length()).isGreaterThan(500_000);
    } finally {
      much.end();
    }
  }

  @Test
  void neverRepeatsAWriteToStreamItsResponse() throws IOException {
    String body = "[" + operation("get", "long") + "," + operation("cas", "mine") + "]";
    long index = agents.leader.index();
    var much = OutputBudget.PROCESS.charge(HeapShare.OUTPUT.bytes() + 1, OutputBudget.Shared.NONE);
    try (RawClient client = agents.toClientAgent()) {
      assertThat(client.put("/v1/txn", body).answer().status()).isEqualTo(200);
    } finally {
      much.end();
    }
    assertThat(agents.leader.index()).isEqualTo(index + 1);
  }
}
