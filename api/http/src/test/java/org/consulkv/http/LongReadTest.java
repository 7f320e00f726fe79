package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.RawClient;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Reads that visit too many rows for an event loop.
@Isolated
class LongReadTest {
  private static final int KEYS = 20_000;

  private final ForwardingCluster agents = new ForwardingCluster();

  @BeforeEach
  void store() {
    agents.leader.store.apply(
        IntStream.range(0, KEYS)
            .mapToObj(i -> CommandCodec.encode(new KvCommand.Set(Key.of("k/" + i), Bytes.EMPTY, 0)))
            .toList());
  }

  @AfterEach
  void close() {
    agents.close();
  }

  private static int keysIn(RawClient.Answer answer) {
    return answer.text().split("\"k/", -1).length - 1;
  }

  @Test
  void areAnsweredInOrderWithLaterRequests() throws IOException {
    try (RawClient client = agents.leader.client()) {
      client.get("/v1/kv/k/?keys").get("/v1/kv/k/7");

      assertThat(keysIn(client.answer())).isEqualTo(KEYS);
      assertThat(keysIn(client.answer())).isOne();
    }
  }

  @Test
  void blockAndExpireThroughAClientAgent() throws IOException {
    try (RawClient client = agents.toClientAgent();
        RawClient writing = agents.leader.client()) {
      String blocking = "/v1/kv/k/?recurse&index=" + agents.leader.index();
      assertThat(keysIn(client.get(blocking + "&wait=1ms").answer())).isEqualTo(KEYS);

      client.get(blocking + "&wait=60s");
      Await.until(() -> agents.leader.parked() == 1);
      writing.put("/v1/kv/k/new", "").answer();

      assertThat(keysIn(client.answer())).isEqualTo(KEYS + 1);
    }
  }

  @Test
  void areRefusedWhileResponsesUseTooMuchMemoryAndSoAreTransactionsBeforeTheyWrite()
      throws IOException {
    String txn =
        "[{'KV':{'Verb':'get-tree','Key':'k/'}},{'KV':{'Verb':'set','Key':'mine'}}]"
            .replace('\'', '"');
    long index = agents.leader.index();
    var full = OutputBudget.PROCESS.charge(4 * HeapShare.OUTPUT.bytes(), OutputBudget.Shared.NONE);
    try (RawClient client = agents.toClientAgent()) {
      assertThat(client.get("/v1/kv/k/?recurse").answer().status()).isEqualTo(503);
      assertThat(client.put("/v1/txn", txn).answer().status()).isEqualTo(503);
      assertThat(client.get("/v1/kv/k/7").answer().status()).isEqualTo(200);
    } finally {
      full.end();
    }
    assertThat(agents.leader.index()).isEqualTo(index);
  }

  @Test
  void includePreparedQueriesWhoseResultsCountInTheBudget() throws IOException {
    Node node = new Node("", "n", "10.0.0.1", "", null, null, Locality.NONE, 0, 0);
    agents.leader.store.apply(
        IntStream.range(0, KEYS)
            .mapToObj(i -> Optional.of(Service.of("n", "k/" + i, "web", 1)))
            .map(service -> CommandCodec.encode(new Register(node, false, service, List.of())))
            .toList());
    agents.leader.send(
        "", "POST", "/v1/query", "{\"Name\":\"q\",\"Service\":{\"Service\":\"web\"}}");
    long before = OutputBudget.PROCESS.heldBytes();
    try (RawClient client = agents.leader.client()) {
      assertThat(keysIn(client.get("/v1/query/q/execute?limit=3").answer())).isEqualTo(3);

      assertThat(client.get("/v1/query/q/execute?pretty").line()).isEqualTo("HTTP/1.1 200 OK");
      assertThat(OutputBudget.PROCESS.heldBytes() - before).isGreaterThan(100L * KEYS);
    }
    Await.until(() -> OutputBudget.PROCESS.heldBytes() <= before);
  }
}
