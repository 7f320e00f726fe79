package org.consulkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AgentServiceRoutesTest {
  private static final String REGISTER = "/v1/agent/service/register";

  private final RunningApi api = new RunningApi();
  private RawClient client = connect();

  private RawClient connect() {
    try {
      return api.client();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @BeforeEach
  void register() throws IOException {
    String web =
        "{\"ID\":\"w1\",\"Name\":\"web\",\"Port\":80,\"Check\":{\"CheckID\":\"c\",\"TTL\":\"30s\"}}";
    assertThat(put(REGISTER, web).status()).isEqualTo(200);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    api.close();
  }

  private Answer put(String target, String body) throws IOException {
    return client.put(target, body).answer();
  }

  private Answer get(String target) throws IOException {
    return client.get(target).answer();
  }

  @Test
  void returnsRegisteredServicesAndChecks() throws IOException {
    assertThat(get("/v1/agent/services").text())
        .isEqualTo(
            """
            {
                "w1": {
                    "ID": "w1",
                    "Service": "web",
                    "Tags": [],
                    "Meta": {},
                    "Port": 80,
                    "Address": "",
                    "Weights": {
                        "Passing": 1,
                        "Warning": 1
                    },
                    "EnableTagOverride": false,
                    "Datacenter": "dc1"
                }
            }
            """);
    assertThat(get("/v1/agent/checks").text()).contains("\"CheckID\": \"c\"", "\"Type\": \"ttl\"");
  }

  /// There is only one namespace, so requests for another one must not change it.
  @Test
  void refusesRequestsForOtherNamespaces() throws IOException {
    for (String foreign : new String[] {"ns=team-a", "partition=west"}) {
      assertThat(put(REGISTER + "?" + foreign, "{\"Name\": \"other\"}").status()).isEqualTo(400);
      assertThat(put("/v1/agent/service/deregister/w1?" + foreign, "").status()).isEqualTo(400);
      assertThat(put("/v1/agent/check/fail/c?" + foreign, "").status()).isEqualTo(400);
      assertThat(put("/v1/catalog/deregister?" + foreign, "{\"Node\": \"n\"}").status())
          .isEqualTo(400);
      assertThat(get("/v1/catalog/services?" + foreign).status()).isEqualTo(400);
    }
    assertThat(get("/v1/agent/services").text()).contains("\"w1\"").doesNotContain("other");
  }

  @Test
  void filtersServicesAndChecks() throws IOException {
    assertThat(get("/v1/agent/services?filter=Port%20%3D%3D%2081").text()).isEqualTo("{}\n");
    assertThat(get("/v1/agent/checks?filter=Status%20%3D%3D%20critical").text()).contains("\"c\"");
  }

  @Test
  void removesDeregisteredServicesAndTheirChecks() throws IOException {
    assertThat(put("/v1/agent/service/deregister/w1", "").status()).isEqualTo(200);
    assertThat(get("/v1/agent/service/w1").status()).isEqualTo(404);
    assertThat(get("/v1/agent/checks").text()).isEqualTo("{}\n");
  }

  @Test
  void blocksUntilTheHashOfAServiceChanges() throws IOException {
    String hash = get("/v1/agent/service/w1").header("X-Consul-ContentHash");
    client.get("/v1/agent/service/w1?wait=60s&hash=" + hash);
    try (RawClient other = api.client()) {
      assertThat(
              other.put(REGISTER, "{\"ID\":\"w1\",\"Name\":\"web\",\"Port\":81}").answer().status())
          .isEqualTo(200);
    }
    Answer answer = client.answer();
    assertThat(answer.text()).contains("\"Port\": 81");
    assertThat(answer.header("X-Consul-ContentHash")).isNotEqualTo(hash).hasSize(16);
  }

  @Test
  void returnsHealthAsHttpStatus() throws IOException {
    String health = "/v1/agent/health/service/id/w1";
    assertThat(get(health).status()).isEqualTo(503);
    put("/v1/agent/check/warn/c?note=hm", "");
    assertThat(get(health).status()).isEqualTo(429);
    put("/v1/agent/check/update/c", "{\"Status\":\"passing\",\"Output\":\"fine\"}");
    Answer answer = get(health + "?format=text");
    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.text()).isEqualTo("passing");
    assertThat(answer.header("X-Consul-Reason")).isEqualTo("passing");
    put("/v1/agent/maintenance?enable=true", "");
    assertThat(get("/v1/agent/health/service/name/web").header("X-Consul-Reason"))
        .isEqualTo("maintenance");
    assertThat(get("/v1/agent/health/service/name/nothing").status()).isEqualTo(404);
  }

  @Test
  void refusesInvalidDefinitionsWithoutChanges() throws IOException {
    assertThat(put(REGISTER, "{\"ID\":\"w1\",\"Name\":\"web\",\"Weights\":{}}").text())
        .isEqualTo("Invalid Weights: Passing must be greater than 0");
    assertThat(put(REGISTER, "{\"Name\":\"web\",\"Colour\":1}").text())
        .isEqualTo(
            "Request decode failed: json: unknown field \"Colour\"; expected Address, Check,"
                + " Checks, Connect, EnableTagOverride, ID, Kind, Locality, Meta, Name, Port,"
                + " Ports, Proxy, SocketPath, TaggedAddresses, Tags, Token or Weights");
    assertThat(
            put(REGISTER, "{\"Name\":\"p\",\"Connect\":{\"SidecarService\":{\"ID\":\"x\"}}}")
                .text())
        .isEqualTo("Invalid SidecarService: ID cannot be set, it follows from the service");
    assertThat(get("/v1/agent/services").text()).contains("\"Port\": 80").doesNotContain("\"p\"");
  }

  @Test
  void answers404ForAnUnknownCheckOrService() throws IOException {
    for (String action : List.of("pass", "warn", "fail", "update", "deregister")) {
      Answer answer = put("/v1/agent/check/" + action + "/nothing", "{\"Status\":\"passing\"}");
      assertThat(answer.status()).as(action).isEqualTo(404);
      assertThat(answer.text()).startsWith("Unknown check ID \"nothing\"");
    }
    Answer answer = put("/v1/agent/service/deregister/nothing", "");
    assertThat(answer.status()).isEqualTo(404);
    assertThat(answer.text()).startsWith("Unknown service ID \"nothing\"");
  }

  @Test
  void refusesAHeartbeatForACheckWithoutTtl() throws IOException {
    put("/v1/agent/check/register", "{\"Name\":\"t\",\"TCP\":\"127.0.0.1:1\",\"Interval\":\"1h\"}");
    Answer answer = put("/v1/agent/check/pass/t", "");
    assertThat(answer.status()).isEqualTo(500);
    assertThat(answer.text()).isEqualTo("CheckID \"t\" does not have associated TTL");
  }

  @Test
  void acceptsTheSpellingOfConfigurationFiles() throws IOException {
    put(
        REGISTER,
        """
        {"name":"db","enable_tag_override":true,"tagged_addresses":{"lan":{"address":"10.0.0.1"}},
         "checks":[{"tcp":"127.0.0.1:1","interval":"1h","deregister_critical_service_after":"2h"}]}
        """);
    assertThat(get("/v1/agent/service/db").text())
        .contains("\"EnableTagOverride\": true", "\"Address\": \"10.0.0.1\"");
    assertThat(get("/v1/agent/checks").text()).contains("\"service:db\"");
  }

  @Test
  void returnsTheTagsOfAServiceWithItsHealth() throws IOException {
    put(REGISTER, "{\"Name\":\"db\",\"Tags\":[\"a\"],\"Check\":{\"TTL\":\"30s\"}}");

    assertThat(get("/v1/agent/health/service/id/db").text())
        .containsIgnoringWhitespaces("\"ServiceTags\":[\"a\"]");
  }

  @Test
  void encodesTheReasonInUtf8() throws IOException {
    assertThat(get("/v1/agent/health/service/id/%E4%B8%80").header("X-Consul-Reason"))
        .isEqualTo(new String("ServiceId 一 not found".getBytes(UTF_8), ISO_8859_1));
  }
}
