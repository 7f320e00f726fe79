package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.http.listener.RawClient;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.TokenWrites;
import org.consulkv.state.acl.Token;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Answers that do not end by themselves.
@Timeout(60)
class StreamPermissionsTest {
  @ParameterizedTest
  @ValueSource(strings = {"/v1/agent/monitor", "/v1/agent/metrics/stream"})
  @IntegrationTier
  void endWhenTheTokenIsRevoked(String path) throws IOException {
    try (RunningApi api = RunningApi.secured();
        RawClient client = api.client()) {
      String secret = api.token("agent_prefix \"\" { policy = \"read\" }");
      client.get(path + "?token=" + secret);
      assertThat(client.answer(false).status()).isEqualTo(200);

      ResolvedToken token =
          api.server.capability(AclResolver.class).resolve(api.store.snapshot(), secret);
      api.server
          .gateway()
          .execute(
              Envelope.ofSystem(),
              new TokenWrites.Delete(token.token().map(Token::accessor).orElseThrow()))
          .join();
      String line = client.line();
      while (!line.equals("0")) { // the last chunk
        line = client.line();
      }
    }
  }
}
