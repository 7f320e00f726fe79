package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.error.UnverifiedTokenException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.state.acl.Token;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.Watch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryTokenCacheTest {
  private static final String READ = "operator = \"read\"";
  private final ReplicatedServers servers = new ReplicatedServers(false, "extend-cache");

  @Test
  void appliesThePoliciesOfTheCallingDatacenter() {
    assertThat(servers.access(servers.token(READ, "dc2").secret())).isEqualTo("read");
    assertThat(servers.access(servers.token(READ, "dc1").secret())).isEqualTo("deny");
    assertThat(servers.access("")).isEqualTo("deny");
  }

  @Test
  void countsATokenAsChangedWhenItIsFirstUsedHere() {
    String secret = servers.token(READ).secret();
    servers
        .secondary
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new KvWrites.Put(new KvCommand.Set(Key.of("before"), Bytes.EMPTY, 0)))
        .join();
    long index = servers.secondary.store().snapshot().index();
    servers.access(secret);
    servers
        .secondary
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new KvWrites.Put(new KvCommand.Set(Key.of("after"), Bytes.EMPTY, 0)))
        .join();

    assertThat(servers.resolved(secret).changeIndex()).isEqualTo(index);
  }

  @Test
  void refusesLocalTokensOfThePrimary() {
    assertThat(servers.access(ReplicatedServers.localToken(servers.primary).join().secret()))
        .isEqualTo("ACL not found");
  }

  @Test
  void notifiesBlockingQueriesOfARevocationWithinTheTtl() {
    Token token = servers.token(READ);
    Watch watch = servers.resolved(token.secret()).onChange(() -> {});
    servers.advanceSeconds(31);
    assertThat(watch.isDone()).isFalse();
    new AclClient(servers.primary).deleteToken(token.accessor()).join();
    assertThat(servers.access(token.secret())).isEqualTo("read");
    assertThat(servers.calls).isEqualTo(2);
    servers.advanceSeconds(30);
    assertThat(watch.isDone()).isTrue();
    assertThat(servers.access(token.secret())).isEqualTo("ACL not found");
  }

  @ParameterizedTest
  @CsvSource({
    "allow,write,write",
    "deny,refused,refused",
    "extend-cache,read,refused",
    "async-cache,read,refused"
  })
  void followsTheDownPolicyUntilThePrimaryAnswers(String policy, String cached, String uncached) {
    var pair = new ReplicatedServers(false, policy);
    String secret = pair.token(READ).secret();
    assertThat(pair.access(secret)).isEqualTo("read");
    pair.reachable = false;
    pair.advanceSeconds(120);
    String refusal = String.valueOf(new UnverifiedTokenException().getMessage());
    assertThat(pair.access(secret)).isEqualTo(cached.replace("refused", refusal));
    assertThat(pair.access("unknown")).isEqualTo(uncached.replace("refused", refusal));
    pair.reachable = true;
    pair.advanceSeconds(5);
    assertThat(pair.access(secret)).isEqualTo("read");
    assertThat(pair.access("unknown")).isEqualTo("ACL not found");
  }

  @Test
  void expiresTokensWhileThePrimaryIsDown() {
    var asked =
        new NewToken(
            "",
            "",
            "",
            List.of(),
            AclServer.policies("global-management"),
            false,
            "",
            "",
            Duration.ofMinutes(1),
            null);
    String secret = new AclClient(servers.primary).createToken(asked).join().secret();
    assertThat(servers.access(secret)).isEqualTo("write");
    servers.reachable = false;
    servers.advanceSeconds(60);
    assertThat(servers.access(secret)).isEqualTo("ACL not found");
  }

  @Test
  void removesTheLeastRecentlyUsedTokensWhenTheirRulesTakeTooMuchMemory() {
    var cache =
        new PrimaryTokenCache(servers, servers.time, servers.time, servers.settings, () -> 1);
    String first = servers.token(READ).secret();
    String second = servers.token(READ).secret();
    cache.refresh(first).join();
    assertThat(cache.get(first, 1)).isNotNull();
    cache.refresh(second).join();
    assertThat(cache.get(first, 1)).isNull();
    assertThat(cache.get(second, 1)).isNotNull();
  }

  @Test
  void stopsRefreshingUnusedTokens() {
    servers.access(ReplicatedServers.ROOT);
    servers.advanceSeconds(3_700);
    int calls = servers.calls;
    servers.advanceSeconds(100);
    assertThat(servers.calls).isEqualTo(calls);
  }

  @Test
  void guessedSecretsAreBoundedAndEvictNothing() {
    servers.access(ReplicatedServers.ROOT);
    servers.reachable = false;
    for (int i = 0; i < PrimaryTokenCache.MAX_UNCONFIRMED + 100; i++) {
      servers.access("guess" + i);
    }
    assertThat(servers.calls).isEqualTo(1 + PrimaryTokenCache.MAX_UNCONFIRMED);
    assertThat(servers.access(ReplicatedServers.ROOT)).isEqualTo("write");
  }

  @Test
  void notifiesBlockingQueriesWhenAPolicyChanges() {
    Token token = servers.token(READ);
    Watch watch = servers.resolved(token.secret()).onChange(() -> {});

    new AclClient(servers.primary)
        .updatePolicy(token.grants().policies().getFirst(), "p", "", "", List.of())
        .join();
    servers.advanceSeconds(30);

    assertThat(watch.isDone()).isTrue();
    assertThat(servers.access(token.secret())).isEqualTo("deny");
  }

  @Test
  void notifiesBlockingQueriesWhenTheDownPolicyDenies() {
    var pair = new ReplicatedServers(false, "deny");
    Watch watch = pair.resolved(pair.token(READ).secret()).onChange(() -> {});

    pair.reachable = false;
    pair.advanceSeconds(30);

    assertThat(watch.isDone()).isTrue();
  }

  /// They would miss its revocation otherwise.
  @Test
  void notifiesBlockingQueriesWhenTheirTokenIsEvicted() {
    var cache =
        new PrimaryTokenCache(servers, servers.time, servers.time, servers.settings, () -> 1);
    String first = servers.token(READ).secret();
    cache.refresh(first).join();
    Watch watch = Objects.requireNonNull(cache.get(first, 1)).onChange(() -> {});

    cache.refresh(servers.token(READ).secret()).join();

    assertThat(watch.isDone()).isTrue();
  }

  @Test
  void keepsRefreshingATokenThatIsInUse() {
    String secret = servers.token(READ).secret();
    Watch watch = servers.resolved(secret).onChange(() -> {});

    for (int i = 0; i < 3; i++) {
      servers.advanceSeconds(1_800);
      servers.access(secret);
    }

    assertThat(watch.isDone()).isFalse();
  }

  @Test
  void stopsCallingThePrimaryWhenItIsDisconnected() {
    servers.access(ReplicatedServers.ROOT);

    servers.secondary.capability(AclResolver.class).disconnect();
    servers.advanceSeconds(100);

    assertThat(servers.calls).isOne();
  }
}
