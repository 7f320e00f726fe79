package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.http.listener.ErrorHeaders;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorHeadersTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GET /v1/nothing                  |                 | 404 not-found none
          GET /v1/kv/missing               |                 | 404 not-found none
          GET /v1/kv/a?index=x             |                 | 400 bad-request none
          GET /v1/kv/a?%zz                 |                 | 500 bad-request none
          GET /%zz                         |                 | 400 bad-request none
          PATCH /v1/kv/a                   |                 | 405 bad-request none
          GET /v1/acl/tokens               |                 | 401 acl-disabled none
          GET /v1/agent/host               |                 | 403 blocked none
          PUT /v1/kv/a?acquire=x           |                 | 500 refused none
          PUT /v1/session/create           | {"TTL": "soon"} | 500 bad-request none
          PUT /v1/agent/check/pass/missing |                 | 404 not-found none
          PUT /v1/agent/check/deregister/  |                 | 500 refused unknown
          PUT /v1/txn | [{"KV": {"Verb": "set", "Key": "a"}}, {"KV": {"Verb": "get", "Key": "b"}}] | 409 conflict none
          """)
  void describesErrorsOfEveryLayer(String line, String body, String expected) throws IOException {
    try (var api = new RunningApi("http_config { block_endpoints = [\"/v1/agent/host\"] }");
        RawClient client = api.client()) {
      assertThat(send(client, line, "", body == null ? "" : body)).isEqualTo(expected);
    }
  }

  @Test
  void aTransactionThatTheLeaderRefusesHasHadNoEffect() throws IOException {
    try (var api = new RunningApi();
        RawClient client = api.client()) {
      api.server.writes().pauseWhile(() -> true, "paused");

      assertThat(send(client, "PUT /v1/txn", "", "[{\"KV\": {\"Verb\": \"set\", \"Key\": \"a\"}}]"))
          .isEqualTo("503 overloaded none");
    }
  }

  @Test
  void describesAHeadThatIsTooLarge() throws IOException {
    try (var api = new RunningApi();
        RawClient client = api.client()) {
      assertThat(send(client, "PUT /v1/kv/a", "A: b\r\n".repeat(2000), ""))
          .isEqualTo("431 too-large none");
    }
  }

  @Test
  void tellsAnUnknownTokenFromAMissingPermission() throws IOException {
    try (var api = RunningApi.secured();
        RawClient client = api.client()) {
      String unknown = "X-Consul-Token: unknown\r\n";
      assertThat(send(client, "PUT /v1/kv/a", "", "")).isEqualTo("403 forbidden none");
      assertThat(send(client, "PUT /v1/kv/a", unknown, "")).isEqualTo("403 unknown-token none");
      assertThat(send(client, "GET /v1/acl/token/self", unknown, ""))
          .isEqualTo("403 unknown-token none");
    }
  }

  @Test
  void relaysTheHeadersOfTheServer() throws IOException {
    try (var agents = new ForwardingCluster();
        RawClient client = agents.toClientAgent()) {
      assertThat(send(client, "PUT /v1/session/create", "", "{\"TTL\": \"soon\"}"))
          .isEqualTo("500 bad-request none");
    }
  }

  @Test
  void aClientAgentTellsAMissingServerFromARefusal() throws IOException {
    try (var agents = new ForwardingCluster();
        RawClient client = agents.toClientAgent()) {
      assertThat(send(client, "PUT /v1/kv/a?dc=unknown", "", "")).isEqualTo("500 no-server none");
    }
  }

  @Test
  void addsNothingToASuccess() throws IOException {
    try (var api = new RunningApi();
        RawClient client = api.client()) {
      assertThat(client.put("/v1/txn", "[]").answer().headers().keySet())
          .noneMatch(ErrorHeaders.KIND::equalsIgnoreCase);
    }
  }

  private static String send(RawClient client, String line, String headers, String body)
      throws IOException {
    String head = line + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length();
    Answer answer = client.send(head + "\r\n" + headers + "\r\n" + body).answer();
    return "%d %s %s"
        .formatted(
            answer.status(), answer.header(ErrorHeaders.KIND), answer.header(ErrorHeaders.EFFECT));
  }
}
