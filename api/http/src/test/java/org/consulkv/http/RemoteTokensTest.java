package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AclConfig;
import org.consulkv.config.AclTokensConfig;
import org.consulkv.node.acl.AclCalls;
import org.consulkv.node.acl.RemoteTokens;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnverifiedTokenException;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.security.acl.RuleParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteTokensTest {
  private static final Bytes READS = permission("read");
  private static final Bytes WRITES = permission("write");

  private Bytes answer = READS;
  private boolean reachable = true;
  private int asked;
  private long nanos;

  private static Bytes permission(String access) {
    return permission(access, Duration.ZERO);
  }

  private static Bytes permission(String access, Duration expiresIn) {
    var rules = List.copyOf(RuleParser.parse("operator = \"" + access + "\""));
    return AclCalls.RESOLVE.encodeResponse(
        new AclCalls.Resolution(
            Optional.of(new AclCalls.Permissions(false, rules)), "", expiresIn.toMillis()));
  }

  private RemoteTokens tokens(String downPolicy) {
    AclConfig config =
        new AclConfig(
            true,
            "deny",
            downPolicy,
            false,
            false,
            false,
            Duration.ofSeconds(30),
            AclTokensConfig.NONE);
    return new RemoteTokens(
        _ -> {
          asked++;
          return reachable
              ? CompletableFuture.completedFuture(answer)
              : CompletableFuture.failedFuture(
                  new ApiException(ErrorKind.REFUSED, "No known Consul servers"));
        },
        () -> nanos,
        config);
  }

  /// As a request does: with what is known, else after asking.
  private static boolean allows(RemoteTokens tokens, Access access) {
    try {
      return tokens.resolve("t").authorizer().allows(Resource.OPERATOR, access);
    } catch (ApiException _) {
      tokens.refresh("t").ifPresent(CompletableFuture::join);
      return tokens.resolve("t").authorizer().allows(Resource.OPERATOR, access);
    }
  }

  /// A token without permissions would get empty lists.
  private static void assertIsRefused(RemoteTokens tokens) {
    assertThatThrownBy(() -> allows(tokens, Access.READ))
        .isInstanceOf(UnverifiedTokenException.class);
  }

  private void advance(Duration time) {
    nanos += time.toNanos();
  }

  @ParameterizedTest
  @CsvSource({"extend-cache, 10", "extend-cache, 100", "async-cache, 10", "async-cache, 100"})
  void refusesAnExpiredTokenWithoutAskingAServer(String downPolicy, int lifeSeconds) {
    answer = permission("read", Duration.ofSeconds(lifeSeconds));
    RemoteTokens tokens = tokens(downPolicy);
    assertThat(allows(tokens, Access.READ)).isTrue();
    reachable = false;
    advance(Duration.ofSeconds(lifeSeconds - 1));
    assertThat(allows(tokens, Access.READ)).isTrue();
    advance(Duration.ofSeconds(1));
    assertThatThrownBy(() -> allows(tokens, Access.READ)).hasMessage("ACL not found");
    assertThat(tokens.confirm("t")).isCompletedWithValue(false);
  }

  @ParameterizedTest
  @CsvSource({"extend-cache, true", "async-cache, true", "deny, true", "allow, false"})
  void learnsWithOneCallWhenTheTokenOfACachedResponseExpires(String downPolicy, boolean refused) {
    answer = permission("read", Duration.ofSeconds(100));
    RemoteTokens tokens = tokens(downPolicy);
    assertThat(tokens.hasExpired("t")).isFalse();
    reachable = false;
    advance(Duration.ofSeconds(99));
    assertThat(tokens.hasExpired("t")).isFalse();
    assertThat(asked).isEqualTo(1);

    advance(Duration.ofSeconds(1));

    assertThat(tokens.hasExpired("t")).isTrue();
    assertThat(tokens.hasExpired("t")).isEqualTo(refused);
  }

  @Test
  void acceptsANewTokenWithTheSecretOfAnExpiredOne() {
    answer = permission("read", Duration.ofSeconds(100));
    RemoteTokens tokens = tokens("extend-cache");
    assertThat(tokens.hasExpired("t")).isFalse();
    advance(Duration.ofSeconds(100));
    answer = READS;

    assertThat(tokens.hasExpired("t")).isTrue();
    assertThat(tokens.hasExpired("t")).isFalse();
  }

  @Test
  void asksAgainWhenTheTimeToLiveIsOver() {
    RemoteTokens tokens = tokens("extend-cache");
    assertThat(allows(tokens, Access.READ)).isTrue();
    answer = WRITES;
    advance(Duration.ofSeconds(29));
    assertThat(allows(tokens, Access.WRITE)).isFalse();
    assertThat(asked).isEqualTo(1);
    advance(Duration.ofSeconds(2));
    assertThat(allows(tokens, Access.WRITE)).isTrue();
    assertThat(asked).isEqualTo(2);
  }

  @Test
  void knowsNoTokenThatTheServersDoNotKnow() {
    answer = Bytes.EMPTY;
    assertThatThrownBy(() -> allows(tokens("allow"), Access.READ)).hasMessage("ACL not found");
  }

  @Test
  void doesNotConfirmADeletedToken() {
    RemoteTokens tokens = tokens("deny");
    assertThat(tokens.confirm("t").join()).isTrue();
    answer = Bytes.EMPTY;
    advance(Duration.ofSeconds(31));
    assertThat(tokens.confirm("t").join()).isFalse();
  }

  @Test
  void followsTheDownPolicyWithoutServers() {
    for (String policy : new String[] {"allow", "deny", "extend-cache", "async-cache"}) {
      reachable = true;
      RemoteTokens tokens = tokens(policy);
      assertThat(allows(tokens, Access.READ)).isTrue();
      reachable = false;
      advance(Duration.ofHours(1));
      if (policy.equals("deny")) {
        assertIsRefused(tokens);
      } else {
        assertThat(allows(tokens, Access.READ)).as(policy).isTrue();
        assertThat(allows(tokens, Access.WRITE)).as(policy).isEqualTo(policy.equals("allow"));
      }
      if (policy.equals("allow")) {
        assertThat(allows(tokens(policy), Access.WRITE)).isTrue();
      } else {
        assertIsRefused(tokens(policy));
      }

      reachable = true;
      advance(Duration.ofSeconds(6));
      assertThat(allows(tokens, Access.READ)).as(policy).isTrue();
      assertThat(allows(tokens, Access.WRITE)).as(policy).isFalse();
    }
  }

  @Test
  void usesAnOldAnswerWhileItAsksOnlyWithAsyncCache() {
    RemoteTokens tokens = tokens("async-cache");
    assertThat(allows(tokens, Access.READ)).isTrue();
    answer = WRITES;
    advance(Duration.ofSeconds(31));
    assertThat(allows(tokens, Access.WRITE)).isFalse();
    assertThat(allows(tokens, Access.WRITE)).isTrue();
  }

  @Test
  void neitherKeepsNorAsksAboutVeryLongSecrets() {
    RemoteTokens tokens = tokens("extend-cache");
    assertThat(tokens.refresh("t".repeat(2000))).isEmpty();
    assertThat(asked).isZero();
  }
}
