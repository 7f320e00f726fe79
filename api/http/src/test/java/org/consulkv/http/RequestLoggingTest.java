package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.http.listener.RawClient;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Isolated
class RequestLoggingTest {
  private static final String ID = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String TRACEPARENT = "traceparent: 00-" + ID + "-00f067aa0ba902b7-01\r\n";
  private static final String HEADER = "X-Consul-Request-Id";

  private final Logger logger = (Logger) LoggerFactory.getLogger("agent.http");
  private final List<Map<String, String>> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          Map<String, String> line = new HashMap<>(Map.of("message", event.getMessage()));
          if (event.getKeyValuePairs() != null) {
            event.getKeyValuePairs().forEach(it -> line.put(it.key, String.valueOf(it.value)));
          }
          lines.add(line);
        }
      };

  @BeforeEach
  void listen() {
    logger.setLevel(Level.DEBUG);
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  @ParameterizedTest
  @CsvSource({
    "PUT, /v1/kv/a, 200",
    "GET, /v1/kv/missing, 404",
    "POST, /v1/status/leader, 405",
    "GET, /nowhere, 404",
    "GET, /v1/kv, 301",
    "GET, /v1/kv/%zz, 400",
    "OPTIONS, *, 200"
  })
  void logsEachRequestOnceWithTheIdOfItsResponse(String method, String target, String status) {
    String id;
    try (var api = new RunningApi()) {
      id = api.send("", method, target, "").header(HEADER);
    }

    assertThat(id).matches("[0-9a-f]{32}");
    assertThat(linesOf(id, 1).getFirst())
        .containsEntry("method", method)
        .containsEntry("status", status)
        .containsKeys("url", "duration")
        .hasEntrySatisfying("address", it -> assertThat(it).matches("127.0.0.1:\\d+"));
  }

  @ParameterizedTest
  @CsvSource({"/v1/kv/a, 2", "/v1/kv/a?dc=dc2, 3"})
  void everyAgentOnTheWayLogsTheTraceId(String target, int agents) throws IOException {
    try (var cluster = new ForwardingCluster();
        RawClient client = agents == 2 ? cluster.toFollower() : cluster.toClientAgent()) {
      assertThat(client.send(head("PUT", target, TRACEPARENT)).answer().header(HEADER))
          .isEqualTo(ID);

      assertThat(linesOf(ID, agents))
          .allMatch(line -> "200".equals(line.get("status")) && target.equals(line.get("url")))
          .filteredOn(line -> line.containsKey("forwarding"))
          .isNotEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "00-" + ID + "-0000000000000000-01",
        "00-" + ID + "-00f067aa0ba902b7-01-more",
        "00-" + ID + "-00F067AA0BA902B7-01",
        "ff-" + ID + "-00f067aa0ba902b7-01",
        "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
        "00-" + ID + "-00f067aa0ba902b7-01\r\ntraceparent: 00-" + ID + "-00f067aa0ba902b7-01",
        ID + "\" level=error"
      })
  void replacesAnInvalidTraceparent(String value) throws IOException {
    try (var api = new RunningApi();
        RawClient client = api.client()) {
      String id =
          client.send(head("GET", "/", "traceparent: " + value + "\r\n")).answer().header(HEADER);

      assertThat(id).matches("[0-9a-f]{32}").isNotEqualTo(ID).isNotEqualTo("0".repeat(32));
      assertThat(linesOf(id, 1).toString()).doesNotContain(ID);
    }
  }

  @Test
  void acceptsALaterVersionOfTraceparent() throws IOException {
    try (var api = new RunningApi();
        RawClient client = api.client()) {
      client.send(head("GET", "/", "traceparent: 01-" + ID + "-00f067aa0ba902b7-01-more\r\n"));

      assertThat(client.answer().header(HEADER)).isEqualTo(ID);
    }
  }

  @Test
  void logsACancelledBlockingQueryOnEachAgent() throws IOException {
    try (var cluster = new ForwardingCluster()) {
      try (RawClient client = cluster.toClientAgent()) {
        client.send(head("GET", "/v1/session/list?index=999999", TRACEPARENT));
        Await.until(() -> cluster.leader.parked() == 1);
      }

      assertThat(linesOf(ID, 2))
          .allMatch(line -> "cancelled".equals(line.get("status")) && line.containsKey("wait"));
    }
  }

  @Test
  void logsAStreamOnceAtItsEnd() throws IOException {
    try (var api = new RunningApi()) {
      try (RawClient client = api.client()) {
        client.send(head("GET", "/v1/kv/a", TRACEPARENT + "Accept: text/event-stream\r\n"));
        assertThat(client.answer(false).header(HEADER)).isEqualTo(ID);
        Await.until(() -> api.parked() == 1);
      }

      assertThat(linesOf(ID, 1).getFirst()).containsEntry("status", "200").containsKey("wait");
    }
  }

  @Test
  void warnsOfASlowRequestAndCutsItsUrl() {
    try (var api = new RunningApi("log_slow_request_threshold = \"1ns\"")) {
      String id = api.send("", "GET", "/v1/kv/" + "a".repeat(5000), "").header(HEADER);

      assertThat(linesOf(id, 1).getFirst())
          .containsEntry("message", "slow request")
          .containsKey("slowest_phase")
          .hasEntrySatisfying("url", url -> assertThat(url).hasSizeLessThan(600).endsWith("..."));
    }
  }

  private static String head(String method, String target, String headers) {
    return method + " " + target + " HTTP/1.1\r\nHost: a\r\n" + headers + "\r\n";
  }

  private List<Map<String, String>> linesOf(String id, int expected) {
    Await.until(() -> linesOf(id).size() >= expected);
    assertThat(linesOf(id)).hasSize(expected);
    return linesOf(id);
  }

  private List<Map<String, String>> linesOf(String id) {
    return lines.stream().filter(line -> id.equals(line.get("request_id"))).toList();
  }
}
