package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.net.Ascii;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// No rate limit applies to a caller without a token, so it must not be able to write the log.
@Timeout(120)
@ProcessTier
class AnonymousWritesTest {
  private static final String ID = "5f423562-aca1-53c3-e121-cb0eb2ea1cd3";
  private static final List<String> BODIES =
      List.of("", "{}", "[]", "{\"Node\":\"n\",\"Name\":\"n\",\"ServiceID\":\"s\"}");

  /// More than the entries that the server writes by itself meanwhile.
  private static final int REPEATS = 6;

  @Test
  void noRouteWritesTheLog() throws IOException {
    try (var server =
        new TestAgent(
            """
            acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }
            """)) {
      Await.until(() -> server.put("/v1/kv/a?token=root", "").equals("200 true"));
      JsonNode paths =
          new ObjectMapper()
              .readTree(server.get("/v1/agent/openapi.json").substring(4))
              .path("paths");
      List<String> writing = new ArrayList<>();

      for (Map.Entry<String, JsonNode> route : paths.properties()) {
        String path = route.getKey().replaceAll("\\{[^}]*}", ID);
        for (String method : List.of("PUT", "POST", "DELETE")) {
          if (route.getValue().has(Ascii.lower(method)) && writes(server, method, path)) {
            writing.add(method + " " + route.getKey());
          }
        }
      }

      assertThat(writing).isEmpty();
    }
  }

  private static boolean writes(TestAgent server, String method, String path) {
    long before = server.agent.server().orElseThrow().status().lastLogIndex();
    for (int i = 0; i < REPEATS; i++) {
      BODIES.forEach(body -> server.answer(method, path, body));
    }
    return server.agent.server().orElseThrow().status().lastLogIndex() - before >= REPEATS;
  }
}
