package org.consulkv.state.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.TestStore;
import org.consulkv.state.acl.AclCommand.Bootstrap;
import org.consulkv.state.acl.AclCommand.Create;
import org.consulkv.state.acl.AclCommand.DeleteAuthMethod;
import org.consulkv.state.acl.AclCommand.DeletePolicy;
import org.consulkv.state.acl.AclCommand.DeleteToken;
import org.consulkv.state.acl.AclCommand.RemoveExpired;
import org.consulkv.state.acl.AclCommand.Update;
import org.consulkv.state.acl.AclOutcome.AlreadyBootstrapped;
import org.consulkv.state.acl.AclOutcome.Stored;
import org.consulkv.state.acl.AclQueries.TokenFilter;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class AclApplyTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00.123456789Z");

  private final TestStore driver = new TestStore();

  @Test
  void bootstrapsOnceUnlessTheResetIndexIsNamed() {
    assertThat(driver.apply(new Bootstrap(management(1), 0))).isInstanceOf(Stored.class);
    long first = driver.index();
    assertThat(AclQueries.resetIndex(driver.store.snapshot())).isEqualTo(OptionalLong.of(first));
    assertThat(driver.apply(new Bootstrap(management(2), 0)))
        .isEqualTo(new AlreadyBootstrapped(first));
    assertThat(driver.apply(new Bootstrap(management(2), first + 1)))
        .isEqualTo(new AlreadyBootstrapped(first));
    assertThat(token(2)).isEmpty();

    assertThat(driver.apply(new Bootstrap(management(2), first))).isInstanceOf(Stored.class);
    assertThat(driver.apply(new Bootstrap(management(3), first)))
        .isEqualTo(new AlreadyBootstrapped(driver.index() - 1));
  }

  @Test
  void countsTheFirstManagementTokenAsBootstrap() {
    driver.apply(new Create(token(1, "app")), new Create(management(2)));
    long created = driver.index();
    assertThat(driver.apply(new Bootstrap(management(3), 0)))
        .isEqualTo(new AlreadyBootstrapped(created));
  }

  @Test
  void refusesToCreateWhatExists() {
    driver.apply(new Create(token(1, "secret")), new Create(policy(1, "ops")));
    assertThat(driver.apply(new Create(token(1, "other"))))
        .isEqualTo(new Outcome.Failed("Invalid Token: AccessorID is already in use"));
    assertThat(driver.apply(new Create(token(2, "secret"))))
        .isEqualTo(new Outcome.Failed("Invalid Token: SecretID is already in use"));
    assertThat(driver.apply(new Create(policy(2, "OPS"))))
        .isEqualTo(new Outcome.Failed("Invalid Policy: A Policy with Name \"OPS\" already exists"));
  }

  @Test
  void doesNotBringBackADeletedTokenByAnUpdate() {
    driver.apply(new Create(token(1, "secret")), new DeleteToken(id(1)));
    assertThat(driver.apply(new Update(token(1, "secret"))))
        .isEqualTo(new Outcome.Failed("Cannot find token \"" + id(1) + "\""));
    assertThat(token(1)).isEmpty();
  }

  @Test
  void keepsTheCreateIndexInUpdates() {
    driver.apply(new Create(policy(1, "a")));
    long created = driver.index();
    driver.apply(new Update(policy(1, "b").withRules("")));
    assertThat(AclQueries.policy(driver.store.snapshot(), WatchSet.NONE, "b").value())
        .contains(policy(1, "b").withRules("").withIndexes(created, driver.index()));
    assertThat(AclQueries.policy(driver.store.snapshot(), WatchSet.NONE, "a").value()).isEmpty();
  }

  @Test
  void leavesTokensAsTheyAreWhenTheirPolicyIsDeleted() {
    driver.apply(new Create(policy(1, "a")));
    driver.apply(new Create(Token.of(id(2), "secret", "", Grants.of(id(1)), NOW)));
    Optional<Token> before = token(2);
    driver.apply(new DeletePolicy(id(1)));
    assertThat(before).isPresent();
    assertThat(token(2)).isEqualTo(before);
  }

  @Test
  void deletesWhatAnAuthMethodCreated() {
    driver.apply(new Create(method("ci")), new Create(method("other")));
    driver.apply(new Create(rule(1, "ci")), new Create(rule(2, "other")));
    driver.apply(new Create(login(3, "CI")), new Create(login(4, "other")));
    driver.apply(new DeleteAuthMethod("ci"));
    assertThat(token(3)).isEmpty();
    assertThat(token(4)).isPresent();
    assertThat(AclQueries.bindingRules(driver.store.snapshot(), WatchSet.NONE, "").value())
        .extracting(BindingRule::id)
        .containsExactly(id(2));
    assertThat(driver.apply(new Create(login(5, "ci"))))
        .isEqualTo(new Outcome.Failed("cannot find auth method with name \"ci\""));
    assertThat(driver.apply(new Create(rule(6, "ci"))))
        .isEqualTo(new Outcome.Failed("cannot find auth method with name \"ci\""));
  }

  @Test
  void removesTokensThatHaveExpired() {
    driver.apply(
        new Create(expiring(1, NOW.plusNanos(1))),
        new Create(expiring(2, NOW)),
        new Create(expiring(3, NOW.minus(Duration.ofDays(400)))),
        new Create(token(4, "stays")));
    assertThat(AclQueries.nextExpiration(driver.store.snapshot()))
        .contains(NOW.minus(Duration.ofDays(400)));
    driver.apply(new RemoveExpired(NOW));
    assertThat(AclQueries.tokens(driver.store.snapshot(), WatchSet.NONE, TokenFilter.ALL).value())
        .extracting(Token::accessor)
        .containsExactlyInAnyOrder(id(1), id(4));
  }

  @Test
  void keepsEverythingInSnapshots() throws IOException {
    driver.apply(new Bootstrap(management(1), 0), new Create(method("ci")));
    driver.apply(new Create(login(2, "ci")), new Create(rule(3, "ci")), new Create(policy(4, "p")));
    long reset = driver.index();
    Optional<Token> before = token(2);
    TestStore other = new TestStore();
    other.restore(driver.image());
    assertThat(other.checksum()).isEqualTo(driver.checksum());
    assertThat(AclQueries.token(other.store.snapshot(), WatchSet.NONE, id(2)).value())
        .isEqualTo(before);
    assertThat(other.apply(new Bootstrap(management(9), reset)))
        .isInstanceOf(AlreadyBootstrapped.class);
  }

  @Test
  void hashesTheContentButNeitherSecretNorIndexes() {
    Token token = token(1, "a");
    assertThat(token.hash()).isEqualTo(token(1, "b").withIndexes(7, 8).hash());
    assertThat(token.hash()).isNotEqualTo(token(2, "a").hash());
    assertThat(policy(1, "a").hash()).isNotEqualTo(policy(1, "b").hash());
  }

  @Test
  void showsNoSecretAsText() {
    assertThat(new Create(token(1, "hunter2")).toString()).doesNotContain("hunter2");
    assertThat(new Bootstrap(token(1, "hunter2"), 0).toString()).doesNotContain("hunter2");
  }

  @Test
  void keepsGlobalTokensWhenASecondaryDeletesItsAuthMethod() {
    Token global =
        new Token(id(2), "global", "", List.of(), Grants.NONE, false, "ci", "", NOW, null, 0, 0);
    driver.apply(new Create(method("ci")), new Create(login(1, "ci")), new Create(global));

    driver.apply(new AclCommand.DeleteLocalAuthMethod("ci"));

    assertThat(token(1)).isEmpty();
    assertThat(token(2)).isPresent();
  }

  @Test
  void keepsTheNamesOfRolesUnique() {
    driver.apply(new Create(role(1, "ops")), new Create(role(2, "dev")));
    var taken = new Outcome.Failed("Invalid Role: A Role with Name \"OPS\" already exists");

    assertThat(driver.apply(new Create(role(3, "OPS")))).isEqualTo(taken);
    assertThat(driver.apply(new Update(role(2, "OPS")))).isEqualTo(taken);
    assertThat(driver.apply(new Update(role(1, "OPS")))).isInstanceOf(Stored.class);
  }

  @Test
  void replicatesRevocationsAndReplacesEntriesWithTheSameNameOrSecret() {
    for (int i = 1; i <= 2; i++) {
      driver.apply(
          new Create(token(i, "s" + i)),
          new Create(policy(i, "p" + i)),
          new Create(role(i, "r" + i)));
    }

    driver.apply(
        new AclCommand.Replicate(
            List.of(token(3, "s2"), policy(3, "p2"), role(3, "r2")),
            List.of(id(1)),
            List.of(id(1)),
            List.of(id(1))));

    Snapshot state = driver.store.snapshot();
    assertThat(state.rows(AclTables.TOKENS).toList()).map(Token::accessor).containsExactly(id(3));
    assertThat(state.rows(AclTables.POLICIES).toList()).map(Policy::id).containsExactly(id(3));
    assertThat(state.rows(AclTables.ROLES).toList()).map(Role::id).containsExactly(id(3));
  }

  @Test
  void keepsTheCreateIndexOfAReplicatedEntry() {
    driver.apply(new Create(policy(1, "a")));
    long created = driver.index();

    driver.apply(
        new AclCommand.Replicate(
            List.of(policy(1, "b").withRules("")), List.of(), List.of(), List.of()));

    assertThat(AclQueries.policy(driver.store.snapshot(), WatchSet.NONE, id(1)).value())
        .contains(policy(1, "b").withRules("").withIndexes(created, driver.index()));
  }

  @Test
  void aReplicatedRenameIsNoChangeOfWhatAPolicyGrants() {
    driver.apply(new Create(policy(1, "a")));
    long created = driver.index();

    driver.apply(
        new AclCommand.Replicate(List.of(policy(1, "b")), List.of(), List.of(), List.of()));

    assertThat(AclQueries.policy(driver.store.snapshot(), WatchSet.NONE, id(1)).value())
        .map(Policy::lastGrantChange)
        .contains(created);
  }

  /// The token has the policy 8, and through its role 9 the policy 7.
  @Test
  void countsEveryChangeOfItsRolesAndPoliciesAsAChangeOfAToken() {
    Role role = new Role(id(9), "r", "", Grants.of(id(7)), 0, 0);
    driver.apply(new Create(policy(7, "a")), new Create(policy(8, "b")), new Create(role));
    driver.apply(new Create(expiring(1, NOW)));
    Token token = token(1).orElseThrow();
    driver.apply(new Create(policy(2, "unrelated")), new Create(role(2, "unrelated")));
    assertThat(AclQueries.lastChange(driver.store.snapshot(), token))
        .isEqualTo(token.modifyIndex());

    for (AclCommand change :
        List.of(
            new Update(policy(8, "b").withRules("")),
            new Update(policy(7, "a").withRules("")),
            new Update(new Role(id(9), "r", "", Grants.of(id(7), id(2)), 0, 0)),
            new DeletePolicy(id(7)),
            new AclCommand.DeleteRole(id(9)),
            new DeletePolicy(id(8)))) {
      WatchSet watches = new WatchSet();
      var _ = AclQueries.lastChange(driver.store.snapshot(), watches);
      Watch watch = watches.onChange(() -> {});
      driver.apply(change);

      Snapshot state = driver.store.snapshot();
      assertThat(AclQueries.lastChange(state, token)).as("%s", change).isEqualTo(state.index());
      assertThat(AclQueries.lastChange(state, WatchSet.NONE)).isEqualTo(state.index());
      assertThat(watch.isDone()).isTrue();
    }
  }

  @Test
  void filtersTokensByPolicyRoleAndAuthMethod() {
    driver.apply(
        new Create(method("ci")), new Create(login(1, "ci")), new Create(token(2, "plain")));

    for (TokenFilter filter :
        List.of(
            new TokenFilter(Optional.of(id(8)), Optional.empty(), ""),
            new TokenFilter(Optional.empty(), Optional.of(id(9)), ""),
            new TokenFilter(Optional.empty(), Optional.empty(), "CI"))) {
      assertThat(AclQueries.tokens(driver.store.snapshot(), WatchSet.NONE, filter).value())
          .map(Token::accessor)
          .containsExactly(id(1));
    }
  }

  @Test
  void skipsLinksToPoliciesAndRolesThatDoNotExist() {
    driver.apply(
        new Create(policy(1, "a")),
        new Create(role(1, "a")),
        new Create(new Role(id(3), "b", "", Grants.of(id(1)), 0, 0)));
    Snapshot state = driver.store.snapshot();

    assertThat(AclQueries.linkedPolicies(state, WatchSet.NONE, List.of(id(1), id(2))))
        .map(Policy::id)
        .containsExactly(id(1));
    assertThat(AclQueries.linkedRoles(state, WatchSet.NONE, List.of(id(1), id(2))))
        .map(Role::id)
        .containsExactly(id(1));
    assertThat(AclQueries.roles(state, WatchSet.NONE, Optional.of(id(1))).value())
        .map(Role::id)
        .containsExactly(id(3));
  }

  @Test
  void removesALimitWithItsTokenHoweverThatIsRemoved() {
    driver.apply(new Create(method("ci")));
    for (Token token :
        List.of(
            token(1, "a"),
            token(2, "b"),
            token(3, "c"),
            token(4, "d"),
            expiring(5, NOW),
            login(6, "ci"))) {
      driver.apply(new Create(token), new AclCommand.LimitToken(token.accessor(), 10));
    }
    assertThat(limited()).hasSize(6);

    driver.apply(
        new DeleteToken(id(1)),
        new AclCommand.Replicate(
            List.of(token(7, "c"), token(4, "d")), List.of(id(2)), List.of(), List.of()),
        new Update(token(4, "d")),
        new AclCommand.RemoveExpired(NOW),
        new AclCommand.DeleteAuthMethod("ci"));

    assertThat(limited()).containsExactly(id(4));
  }

  @Test
  void refusesToLimitATokenThatDoesNotExist() {
    assertThat(driver.apply(new AclCommand.LimitToken(id(1), 10)))
        .isInstanceOf(Outcome.Failed.class);
    assertThat(limited()).isEmpty();
  }

  private List<AclId> limited() {
    return driver.store.snapshot().rows(AclTables.TOKEN_LIMITS).toList().stream()
        .map(TokenLimit::accessor)
        .toList();
  }

  private static Role role(int id, String name) {
    return new Role(id(id), name, "", Grants.NONE, 0, 0);
  }

  private Optional<Token> token(int accessor) {
    return AclQueries.token(driver.store.snapshot(), WatchSet.NONE, id(accessor)).value();
  }

  private static AclId id(int number) {
    return new AclId(new UUID(7, number));
  }

  private static Token token(int accessor, String secret) {
    return Token.of(id(accessor), secret, "", Grants.NONE, NOW);
  }

  private static Token management(int accessor) {
    return Token.of(
        id(accessor), "management" + accessor, "", Grants.of(Policy.GLOBAL_MANAGEMENT), NOW);
  }

  private static Token expiring(int accessor, Instant time) {
    return full(accessor, "", time);
  }

  private static Token login(int accessor, String method) {
    return full(accessor, method, NOW.plusSeconds(60));
  }

  private static Token full(int accessor, String method, Instant expiration) {
    return new Token(
        id(accessor),
        "secret" + accessor,
        "é",
        List.of(id(9)),
        new Grants(
            List.of(id(8)),
            List.of(new Grants.ServiceIdentity("web", List.of("dc1", "dc2"))),
            List.of(new Grants.NodeIdentity("n1", "dc1")),
            List.of(new Grants.TemplatedPolicy("builtin/dns", "", List.of()))),
        true,
        method,
        "key \"\" { policy = \"read\" }",
        NOW,
        expiration,
        0,
        0);
  }

  private static Policy policy(int id, String name) {
    return new Policy(id(id), name, "", "acl = \"read\"", List.of("dc1"), 0, 0);
  }

  private static AuthMethod method(String name) {
    return new AuthMethod(
        name, "jwt", "shown", "", Duration.ofMinutes(5), "local", Fields.NONE, 0, 0);
  }

  private static BindingRule rule(int id, String method) {
    return new BindingRule(id(id), "", method, "a==b", "service", "web", "", 0, 0);
  }
}
