package org.consulkv.routing.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.routing.operation.Reply;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnverifiedTokenException;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.PortableRules;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.security.acl.ResolveToken.Resolution;
import org.consulkv.server.security.acl.RuleParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteTokensTest {
  private static final CompletableFuture<Reply<Resolution>> READS = permission("read");
  private static final CompletableFuture<Reply<Resolution>> WRITES = permission("write");

  private CompletableFuture<Reply<Resolution>> answer = READS;
  private boolean reachable = true;
  private int asked;
  private long nanos;

  private static CompletableFuture<Reply<Resolution>> permission(String access) {
    return permission(access, Duration.ZERO);
  }

  private static CompletableFuture<Reply<Resolution>> permission(
      String access, Duration expiresIn) {
    var rules = List.copyOf(RuleParser.parse("operator = \"" + access + "\""));
    var provenance =
        new Provenance(1, 1, 1, 0, 0, 1, expiresIn.toMillis(), ReplicaStatus.Contact.NONE, 0);
    return CompletableFuture.completedFuture(
        new Reply<>(
            new Resolution(PortableRules.of(Authorizer.of(rules, false)), ""),
            0,
            false,
            provenance,
            0));
  }

  private RemoteTokens tokens(String downPolicy) {
    return new RemoteTokens(
        _ -> {
          asked++;
          return reachable
              ? answer
              : CompletableFuture.failedFuture(
                  new ApiException(ErrorKind.REFUSED, "No known Consul servers"));
        },
        () -> nanos,
        downPolicy,
        Duration.ofSeconds(30));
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
  @CsvSource({"extend-cache", "async-cache"})
  void usesNoAnswerFromAReplacedHistory(String downPolicy) {
    RemoteTokens tokens = tokens(downPolicy);
    assertThat(allows(tokens, Access.READ)).isTrue();
    advance(Duration.ofSeconds(2));

    tokens.historyReplaced();
    reachable = false;

    assertIsRefused(tokens);
  }

  @Test
  void acceptsANewTokenWithTheSecretOfAnExpiredOne() {
    answer = permission("read", Duration.ofSeconds(100));
    RemoteTokens tokens = tokens("extend-cache");
    assertThat(allows(tokens, Access.READ)).isTrue();
    advance(Duration.ofSeconds(100));
    answer = READS;

    assertThat(tokens.refresh("t").orElseThrow()).isCompleted();
    assertThat(allows(tokens, Access.READ)).isTrue();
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
    answer = CompletableFuture.failedFuture(new UnknownTokenException());
    assertThatThrownBy(() -> allows(tokens("allow"), Access.READ)).hasMessage("ACL not found");
  }

  @Test
  void doesNotConfirmADeletedToken() {
    RemoteTokens tokens = tokens("deny");
    assertThat(tokens.confirm("t").join()).isTrue();
    answer = CompletableFuture.failedFuture(new UnknownTokenException());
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

  @Test
  void refusesInAnOutageAnUnusedTokenThatWasDeletedBefore() {
    RemoteTokens tokens = tokens("extend-cache");
    assertThat(allows(tokens, Access.READ)).isTrue();
    answer = CompletableFuture.failedFuture(new UnknownTokenException());
    advance(Duration.ofSeconds(15));

    tokens.aging().forEach(secret -> tokens.recheck(secret).join());
    reachable = false;
    advance(Duration.ofMinutes(1));

    assertThatThrownBy(() -> allows(tokens, Access.READ)).isInstanceOf(UnknownTokenException.class);
    assertThat(tokens.aging()).isEmpty();
  }

  @Test
  void aFailedRecheckDoesNotStartTheDownPolicy() {
    RemoteTokens tokens = tokens("allow");
    assertThat(allows(tokens, Access.READ)).isTrue();
    advance(Duration.ofSeconds(30));
    reachable = false;

    tokens.recheck("t").join();
    reachable = true;

    assertThat(allows(tokens, Access.WRITE)).isFalse();
  }
}
