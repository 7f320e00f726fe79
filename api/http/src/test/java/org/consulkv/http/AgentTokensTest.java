package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.config.security.AclConfig;
import org.consulkv.config.security.AclTokensConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.acl.AgentTokens.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentTokensTest {
  private static final AclConfig CONFIGURED =
      new AclConfig(
          true,
          "deny",
          "extend-cache",
          false,
          true,
          false,
          Duration.ofSeconds(30),
          new AclTokensConfig("", "d", "a", "r", "f", "", ""));

  private static Answer put(RunningApi api, String kind, String token, String body)
      throws IOException {
    try (RawClient client = api.client()) {
      return client
          .send(
              "PUT /v1/agent/token/"
                  + kind
                  + " HTTP/1.1\r\nHost: a\r\nX-Consul-Token: "
                  + token
                  + "\r\nContent-Length: "
                  + body.length()
                  + "\r\n\r\n"
                  + body)
          .answer();
    }
  }

  @Test
  void areInEffectAsSoonAsTheyAreSet() throws IOException {
    try (RunningApi api = RunningApi.secured();
        RawClient client = api.client()) {
      assertThat(client.get("/v1/acl/tokens").answer().status()).isEqualTo(403);
      String body = "{\"Token\":\"" + RunningApi.MANAGEMENT + "\"}";
      assertThat(put(api, "default", "", body).status()).isEqualTo(403);
      assertThat(put(api, "frob", RunningApi.MANAGEMENT, body).text())
          .isEqualTo("Token \"frob\" is unknown");
      assertThat(put(api, "default", RunningApi.MANAGEMENT, "{").status()).isEqualTo(400);
      assertThat(put(api, "default", RunningApi.MANAGEMENT, body).status()).isEqualTo(200);
      assertThat(client.get("/v1/acl/tokens").answer().status()).isEqualTo(200);
    }
  }

  /// The first token could write the node, so the servers issued none for it.
  @Test
  void areExchangedWheneverTheAgentTokenIsReplaced() {
    var tokens = new AgentTokens(CONFIGURED, Optional.empty());
    var exchanges = new AtomicInteger();
    tokens.onReplacedAgentToken(exchanges::incrementAndGet);
    tokens.useNodeToken("a", "");

    tokens.set(Kind.AGENT, "join");
    assertThat(exchanges).hasValue(1);

    tokens.useNodeToken("join", "node");
    tokens.set(Kind.DNS, "other");
    assertThat(tokens.agent()).isEqualTo("node");
    assertThat(exchanges).hasValue(1);
  }

  @Test
  void surviveARestartOnlyIfAskedFor(@TempDir Path folder) throws IOException {
    Path file = folder.resolve(AgentTokens.FILE);
    new AgentTokens(CONFIGURED, Optional.of(file)).set(Kind.DEFAULT, "new");
    assertThat(Files.getPosixFilePermissions(file)).hasSize(2);
    AgentTokens restarted = new AgentTokens(CONFIGURED, Optional.of(file));
    assertThat(restarted.secret(Kind.DEFAULT)).isEqualTo("new");
    assertThat(restarted.secret(Kind.AGENT)).isEqualTo("a");
    assertThat(new AgentTokens(CONFIGURED, Optional.empty()).secret(Kind.DEFAULT)).isEqualTo("d");
    Files.writeString(file, "{");
    Files.delete(folder.resolve(AgentTokens.FILE + ".copy"));
    assertThatThrownBy(() -> new AgentTokens(CONFIGURED, Optional.of(file)))
        .isInstanceOf(AgentException.class)
        .hasMessageContaining(file.toString());
  }

  /// The names derive from those of constants, which a refactoring could change.
  @Test
  void areSavedUnderTheNamesOfTheFirstRelease(@TempDir Path folder) {
    Path file = folder.resolve("acl-tokens.json");
    var tokens = new AgentTokens(CONFIGURED, Optional.of(file));
    for (Kind kind : Kind.values()) {
      tokens.set(kind, "s");
    }
    assertThat(file)
        .content(UTF_8)
        .contains(
            "\"default\"",
            "\"agent\"",
            "\"agent_recovery\"",
            "\"replication\"",
            "\"config_file_service_registration\"",
            "\"dns\"");
  }
}
