package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.consulkv.http.listener.RawClient;
import org.consulkv.testkit.docs.IntegrationsGuide;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/// The policies of docs/guides/integrations.md, with the requests of their programs.
///
/// A line of a file in `policies/` is `EXPECTED METHOD TARGET [BODY]`. `EXPECTED` is `denied`,
/// `ok`, or text that a response with status 200 must contain.
class ProgramPoliciesTest {
  private static final List<String> FIXTURE =
      """
      true PUT /v1/kv/config/app/a 1
      true PUT /v1/kv/traefik/a 1
      true PUT /v1/catalog/register {"Node":"n","Address":"10.0.0.9",\
      "Service":{"Service":"web"},"Check":{"Name":"alive","Status":"passing"}}
      """
          .lines()
          .toList();
  private static final List<String> DENIED_TO_ALL =
      List.of(
          "denied GET /v1/kv/secret",
          "denied DELETE /v1/kv/?recurse",
          "denied PUT /v1/agent/leave",
          "denied PUT /v1/event/fire/deploy",
          "denied GET /v1/operator/raft/configuration");

  @ParameterizedTest
  @ValueSource(
      strings = {"vault", "nomad", "patroni", "traefik", "consul-template", "spring-cloud-consul"})
  void thePolicyIsSufficientAndEveryRuleIsNecessary(String program) throws IOException {
    List<String> lines;
    try (InputStream file =
        ProgramPoliciesTest.class.getResourceAsStream("policies/" + program + ".txt")) {
      lines = new String(Objects.requireNonNull(file).readAllBytes(), UTF_8).lines().toList();
    }
    List<String> requests = lines.stream().filter(line -> !line.startsWith("#")).toList();
    String policy = IntegrationsGuide.policy(program);
    List<String> rules = policy.lines().toList();
    try (RunningApi api = RunningApi.secured()) {
      assertThat(failures(api, RunningApi.MANAGEMENT, FIXTURE)).isEmpty();
      String token = api.token(policy);
      assertThat(failures(api, token, DENIED_TO_ALL)).isEmpty();
      for (String rule : rules) {
        assertThat(failures(api, api.token(policy.replace(rule, "")), requests))
            .as("without " + rule)
            .isNotEmpty();
        assertThat(failures(api, token, requests)).isEmpty();
      }
    }
  }

  /// Sends the requests and returns those with an unexpected response.
  private static List<String> failures(RunningApi api, String token, List<String> requests)
      throws IOException {
    List<String> failures = new ArrayList<>();
    String session = "";
    try (RawClient client = api.client()) {
      for (String request : requests) {
        String[] words = request.replace("SESSION", session).split(" ", 4);
        String body = words.length == 4 ? words[3] : "";
        RawClient.Answer answer =
            client
                .send(
                    "%s %s HTTP/1.1\r\nHost: a\r\nX-Consul-Token: %s\r\nContent-Length: %s\r\n\r\n%s"
                        .formatted(words[1], words[2], token, body.length(), body))
                .answer();
        boolean expected =
            switch (words[0]) {
              case "denied" -> answer.status() == 403;
              case "ok" -> answer.status() == 200;
              default -> answer.status() == 200 && answer.text().contains(words[0]);
            };
        if (!expected) {
          failures.add(request + " -> " + answer.status() + " " + answer.text());
        } else if (words[0].equals("ID")) {
          session = new ObjectMapper().readTree(answer.text()).get("ID").stringValue();
        }
      }
    }
    return failures;
  }
}
