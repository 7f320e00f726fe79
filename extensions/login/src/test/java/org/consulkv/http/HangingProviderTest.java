package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consulkv.login.server.AuthMethods;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Callers without valid credentials must not block other logins while a provider hangs.
@IntegrationTier
class HangingProviderTest {
  private static final String CLAIMS = "{\"nbf\":1,\"exp\":4000000000}";

  private final VirtualTime time = new VirtualTime();
  private final AuthMethods methods = new AuthMethods(time, new SystemRandomSource());
  private final IdentityProvider provider = new IdentityProvider("RS256");
  private final AuthMethod jwt = method("jwt", "JWKSURL", provider.url + "/keys");
  private final String valid = provider.sign(CLAIMS);
  private final String forged = valid.substring(0, valid.lastIndexOf('.')) + ".AAAA";

  HangingProviderTest() throws IOException, GeneralSecurityException {
    provider.publishKeys();
  }

  @AfterEach
  void close() {
    provider.close();
  }

  private static AuthMethod method(String type, String field, String url) {
    var config = new ConfigValue.Fields(Map.of(field, new ConfigValue.Text(url)));
    return new AuthMethod(type, type, "", "", Duration.ZERO, "", config, 1, 1);
  }

  private void login(AuthMethod method, String credentials, String client) {
    var _ = methods.login(method, List.of(), credentials, client);
  }

  private List<CompletableFuture<Void>> start(
      int count, AuthMethod method, String credentials, String client) {
    return IntStream.range(0, count)
        .mapToObj(_ ->
            CompletableFuture.runAsync(
                () -> login(method, credentials, client), Thread::startVirtualThread))
        .toList();
  }

  @Test
  void sharesOneFetchAndLeavesOtherAuthMethodsAlone() throws IOException, GeneralSecurityException {
    provider.hang();
    var attack = start(600, jwt, forged, "10.0.0.1");
    // Those beyond the limit of waiting logins are refused at once.
    Await.until(() -> attack.stream().anyMatch(CompletableFuture::isDone));
    try (var other = new IdentityProvider("RS256")) {
      other.publishKeys();
      login(method("jwt", "JWKSURL", other.url + "/keys"), other.sign(CLAIMS), "10.0.0.1");
    }
    provider.resume();
    Await.until(() -> attack.stream().allMatch(CompletableFuture::isCompletedExceptionally));
    assertThat(provider.requests).as("the first fetch, and one for the unknown key").hasSize(2);
  }

  @Test
  void usesTheKnownKeysWhileTheirRefreshHangs() {
    login(jwt, valid, "10.0.0.2");
    provider.hang();
    time.advance(Duration.ofMinutes(2));
    var _ = start(100, jwt, forged, "10.0.0.1");
    login(jwt, valid, "10.0.0.2");
    assertThat(provider.requests).hasSizeLessThanOrEqualTo(2);
  }

  @Test
  void stopsUsingKeysThatCannotBeRefreshedForAnHourWhateverTheWallClockDoes() {
    login(jwt, valid, "");
    provider.on("/keys", "not JSON");
    time.moveWallClock(Duration.ofDays(-30));
    time.advance(Duration.ofMinutes(59));
    login(jwt, valid, "");
    time.advance(Duration.ofMinutes(2));
    assertThatThrownBy(() -> login(jwt, valid, "")).hasMessageContaining("is not JSON");
  }

  @Test
  void leavesTokenReviewsForOtherClients() {
    AuthMethod kubernetes = method("kubernetes", "Host", provider.url);
    provider.hang();
    var attack = start(600, kubernetes, "forged", "10.0.0.1");
    Await.until(() -> attack.stream().anyMatch(CompletableFuture::isDone));
    var _ = start(1, kubernetes, "genuine", "10.0.0.2");
    Await.until(() -> provider.requests.stream().anyMatch(request -> request.contains("genuine")));
    assertThat(attack).anyMatch(login -> !login.isDone());
  }
}
