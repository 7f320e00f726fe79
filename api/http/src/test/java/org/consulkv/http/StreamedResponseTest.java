package org.consulkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.zip.GZIPInputStream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Reads of 20 keys whose values have 500 kB each.
@Isolated
class StreamedResponseTest {
  private static final int KEYS = 20;
  private static final String VALUE = "0123456789".repeat(50_000);
  private static final String ENCODED =
      "\"Value\":\"" + Base64.getEncoder().encodeToString(VALUE.getBytes(ISO_8859_1)) + "\"";

  private final ForwardingCluster agents = new ForwardingCluster();

  @BeforeEach
  void store() throws IOException {
    try (RawClient client = agents.leader.client()) {
      for (int i = 10; i < 10 + KEYS; i++) {
        assertThat(client.put("/v1/kv/long/" + i, VALUE).answer().status()).isEqualTo(200);
      }
      client.put("/v1/kv/short", "s").answer();
    }
  }

  @AfterEach
  void close() {
    agents.close();
  }

  /// Fails without showing megabytes.
  private static void assertWhole(String indented) {
    String body = indented.replace("\n", "").replace(" ", "");
    assertThat(body.startsWith("[{\"LockIndex\":0,\"Key\":\"long/10\",")).isTrue();
    assertThat(body.endsWith("}]")).isTrue();
    int found = 0;
    for (int at = body.indexOf(ENCODED); at >= 0; at = body.indexOf(ENCODED, at + 1)) {
      found++;
    }
    assertThat(found).isEqualTo(KEYS);
  }

  @Test
  void isSentInChunksAndKeepsTheConnectionOpen() throws IOException {
    try (RawClient client = agents.leader.client()) {
      Answer answer = client.get("/v1/kv/long/?recurse").answer();
      assertThat(answer.status()).isEqualTo(200);
      assertThat(answer.header("Transfer-Encoding")).isEqualTo("chunked");
      assertThat(answer.header("X-Consul-Index")).isNotEmpty();
      assertWhole(answer.text());
      assertThat(client.get("/v1/kv/short?raw").answer().text()).isEqualTo("s");
    }
  }

  @Test
  void isCompressedIfTheClientAcceptsIt() throws IOException {
    try (RawClient client = agents.leader.client()) {
      Answer answer =
          client
              .send("GET /v1/kv/long/?recurse HTTP/1.1\r\nHost: x\r\nAccept-Encoding: gzip\r\n\r\n")
              .answer();
      assertThat(answer.header("Content-Encoding")).isEqualTo("gzip");
      try (var body = new GZIPInputStream(new ByteArrayInputStream(answer.bytes()))) {
        assertWhole(new String(body.readAllBytes(), ISO_8859_1));
      }
    }
  }

  @Test
  void endsWithTheConnectionForHttp10() throws IOException {
    try (RawClient client = agents.leader.client()) {
      Answer answer = client.send("GET /v1/kv/long/?recurse HTTP/1.0\r\n\r\n").answer();
      assertThat(answer.header("Transfer-Encoding")).isEmpty();
      assertWhole(answer.text());
    }
  }

  @Test
  void usesLittleMemoryForASlowClient() throws IOException {
    long before = usedBytes();
    try (RawClient slow = agents.leader.client();
        RawClient other = agents.leader.client()) {
      slow.get("/v1/kv/long/?recurse");
      assertThat(slow.line()).isEqualTo("HTTP/1.1 200 OK");
      assertThat(other.get("/v1/kv/short?raw").answer().text()).isEqualTo("s");
      assertThat(usedBytes() - before).isLessThan(4 << 20);
    }
    Await.until(() -> usedBytes() <= before + (1 << 20));
  }

  private static long usedBytes() {
    var metric = ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT).metric();
    return metric.usedDirectMemory() + metric.usedHeapMemory();
  }

  @Test
  void isSentInChunksToBlockingQueries() throws IOException {
    try (RawClient waiting = agents.leader.client();
        RawClient writing = agents.leader.client()) {
      long index = agents.leader.index();
      waiting.get("/v1/kv/long/?recurse&wait=60s&index=" + index);
      Await.until(() -> agents.leader.parked() == 1);
      writing.put("/v1/kv/long/10?flags=7", VALUE).answer();
      Answer answer = waiting.answer();
      assertThat(answer.header("Transfer-Encoding")).isEqualTo("chunked");
      assertThat(Long.parseLong(answer.header("X-Consul-Index"))).isGreaterThan(index);
      assertWhole(answer.text());
    }
  }

  @Test
  void isStreamedThroughAClientAgent() throws IOException {
    try (RawClient client = agents.toClientAgent();
        RawClient writing = agents.leader.client()) {
      Answer answer = client.get("/v1/kv/long/?recurse").answer();
      assertThat(answer.header("Transfer-Encoding")).isEqualTo("chunked");
      assertWhole(answer.text());

      long index = agents.leader.index();
      client.get("/v1/kv/long/?recurse&wait=60s&index=" + index);
      Await.until(() -> agents.leader.parked() == 1);
      writing.put("/v1/kv/long/10?flags=7", VALUE).answer();
      assertWhole(client.answer().text());
    }
  }

  @Test
  void isStreamedFromAnotherDatacenter() throws IOException {
    try (RawClient otherDatacenter = agents.otherDatacenter.client();
        RawClient client = agents.toClientAgent()) {
      for (int i = 10; i < 10 + KEYS; i++) {
        otherDatacenter.put("/v1/kv/long/" + i, VALUE).answer();
      }
      assertWhole(client.get("/v1/kv/long/?recurse&dc=dc2").answer().text());
    }
  }
}
