package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclQueries.TokenFilter;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class AclMaintenanceTest {
  private final AclServer server = new AclServer();

  @Test
  void createsThePoliciesThenTheManagementTokenThenTheAnonymousOne() {
    assertThat(policy().createIndex()).isEqualTo(5);
    assertThat(tokens()).extracting(Token::secret).containsExactly("anonymous", "management");
    assertThat(tokens()).extracting(Token::createIndex).containsExactly(7L, 6L);
  }

  @Test
  void writesNothingThatExists() {
    long index = server.state().index();
    server.upkeep.stop();
    server.upkeep(AclServer.MANAGEMENT).start();
    server.node.time.advance(Duration.ofHours(1));
    assertThat(server.state().index()).isEqualTo(index);
  }

  @Test
  void createsAnotherManagementTokenWhenTheConfigurationNamesAnother() {
    server.upkeep("other").start();
    assertThat(tokens())
        .extracting(Token::secret)
        .containsExactly("anonymous", "management", "other");
  }

  @Test
  void restoresTheRulesOfTheBuiltInPolicyAndKeepsItsName() {
    server.apply(
        new AclCommand.Update(
            new Policy(Policy.GLOBAL_MANAGEMENT, "boss", "", "acl = \"write\"", List.of(), 0, 0)));
    server.node.time.advance(Duration.ofMinutes(1));
    assertThat(policy().rules()).isEqualTo(Policy.globalManagement().rules());
    assertThat(policy().name()).isEqualTo("boss");
  }

  @Test
  void deletesATokenWhenItExpiresAndEndsWaitsWithIt() {
    Token token = expiring(Duration.ofSeconds(61));
    AtomicInteger woken = new AtomicInteger();
    server.resolver.resolve(server.state(), token.secret()).onChange(woken::incrementAndGet);
    server.node.time.advance(Duration.ofSeconds(61).minusNanos(1));
    assertThat(woken).hasValue(0);
    server.node.time.advance(Duration.ofNanos(1));
    assertThat(woken).hasValue(1);
    assertThat(tokens()).doesNotContain(token);
  }

  @Test
  void triesAgainWhenTheLogRefuses() {
    server.node.log.failWith(Reason.STORAGE);
    server.upkeep("other").start();
    assertThat(tokens()).hasSize(2);
    server.node.log.failWith(null);
    server.node.time.advance(Duration.ofSeconds(1));
    assertThat(tokens()).hasSize(3);
  }

  @Test
  void doesNothingOnceAnotherServerLeads() {
    server.upkeep.stop();
    server.apply(new AclCommand.DeleteToken(Token.ANONYMOUS));
    server.node.time.advance(Duration.ofHours(1));
    assertThat(tokens()).hasSize(1);
  }

  @Test
  void deletesAShortLivedTokenInTimeWhileALongLivedOneExists() {
    Token lasting = expiring(Duration.ofHours(1));
    server.node.time.advance(Duration.ofMinutes(1));
    Token brief = expiring(Duration.ofMinutes(1));

    server.node.time.advance(Duration.ofMinutes(1));

    assertThat(tokens()).contains(lasting).doesNotContain(brief);
  }

  private Token expiring(Duration ttl) {
    return server
        .writes
        .createToken(new NewToken("", "", "", List.of(), NewGrants.NONE, false, "", "", ttl, null))
        .join();
  }

  private List<Token> tokens() {
    return AclQueries.tokens(server.state(), WatchSet.NONE, TokenFilter.ALL).value();
  }

  private Policy policy() {
    return AclQueries.policy(server.state(), WatchSet.NONE, Policy.GLOBAL_MANAGEMENT)
        .value()
        .orElseThrow();
  }
}
