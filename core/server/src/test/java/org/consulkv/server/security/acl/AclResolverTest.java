package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Grants.NodeIdentity;
import org.consulkv.state.acl.Grants.ServiceIdentity;
import org.consulkv.state.acl.Grants.TemplatedPolicy;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class AclResolverTest {
  private static final String READ = "key_prefix \"\" { policy = \"read\" }";
  private static final String WRITE = "key_prefix \"\" { policy = \"write\" }";

  private final AclServer server = new AclServer();

  @Test
  void refusesUnknownTokensAndTakesNoneForTheAnonymousOne() {
    server.assertUnknown("8b2e5c7a-1111-2222-3333-444455556666");
    server.assertUnknown("MANAGEMENT");
    ResolvedToken nobody = server.resolver.resolve(server.state(), "");
    assertThat(nobody.token().map(Token::accessor)).contains(Token.ANONYMOUS);
    assertThat(nobody.authorizer().allows(Resource.KEY, Access.READ, "a")).isFalse();

    server.token("anyone", READ);
    server
        .writes
        .updateToken(Token.ANONYMOUS, AclServer.newToken("", AclServer.policies("anyone")))
        .join();
    assertThat(
            server
                .resolver
                .resolve(server.state(), "")
                .authorizer()
                .allows(Resource.KEY, Access.READ, "a"))
        .isTrue();
  }

  @Test
  void followsTheDefaultPolicyBeforeTheAnonymousTokenExists() {
    Snapshot empty = new Store().snapshot();
    assertThat(server.resolver.resolve(empty, "").token()).isEmpty();
    assertThat(server.resolver.resolve(empty, "").authorizer().allows(Resource.KEY, Access.READ))
        .isFalse();
  }

  @Test
  void allowsEverythingWithoutAccessControl() {
    AclResolver off = new AclResolver(server.node.time, new AclSettings(false, false, "dc1", ""));
    ResolvedToken anybody = off.resolve(server.state(), "anything");
    assertThat(anybody.authorizer()).isSameAs(Authorizer.UNRESTRICTED);
    assertThat(anybody.onChange(() -> {}).isDone()).isFalse();
  }

  @Test
  void seesEveryChangeOfPolicyRoleAndTokenAtOnce() {
    Token token = server.token("p", READ);
    assertThat(server.allows(token, Access.READ, "a")).isTrue();

    AclId policy = token.grants().policies().getFirst();
    server.writes.updatePolicy(policy, "p", "", WRITE, List.of()).join();
    assertThat(server.allows(token, Access.WRITE, "a")).isTrue();

    server.writes.deletePolicy(policy).join();
    assertThat(server.allows(token, Access.READ, "a")).isFalse();

    server.token("q", WRITE);
    Role role = server.writes.createRole("r", "", AclServer.policies("q")).join();
    server.apply(new AclCommand.Update(with(token, List.of(role.id()), Grants.NONE)));
    assertThat(server.allows(token, Access.WRITE, "a")).isTrue();
    server.writes.updateRole(role.id(), "r", "", NewGrants.NONE).join();
    assertThat(server.allows(token, Access.READ, "a")).isFalse();

    server.writes.deleteToken(token.accessor()).join();
    server.assertUnknown(token.secret());
  }

  @Test
  void answersForTheStateThatIsAskedAbout() {
    Token token = server.token("p", READ);
    Snapshot before = server.state();
    assertThat(server.allows(token, Access.READ, "a")).isTrue();
    server.writes.deleteToken(token.accessor()).join();
    server.assertUnknown(token.secret());
    assertThat(server.resolver.resolve(before, token.secret()).authorizer())
        .isEqualTo(Authorizer.of(RuleParser.parse(READ), false));
    server.assertUnknown(token.secret());
  }

  @Test
  void wakesWhoWaitsWithATokenWhenItsPermissionsMayHaveChanged() {
    Token token = server.token("p", READ);
    Token other = server.token("q", READ);
    AtomicInteger woken = new AtomicInteger();
    wait(token, woken);
    wait(token, woken);
    Watch bystander = wait(other, new AtomicInteger());

    server.writes.updatePolicy(policyOf(token), "p", "", WRITE, List.of()).join();
    assertThat(woken).hasValue(2);
    wait(token, woken);
    server.writes.deletePolicy(policyOf(token)).join();
    assertThat(woken).hasValue(3);
    wait(token, woken);
    server.writes.deleteToken(token.accessor()).join();
    assertThat(woken).hasValue(4);
    assertThat(bystander.isDone()).isFalse();
  }

  @Test
  void runsTheActionAtOnceIfThePermissionsHaveChangedAlready() {
    Token token = server.token("p", READ);
    ResolvedToken resolved = server.resolver.resolve(server.state(), token.secret());
    server.writes.deleteToken(token.accessor()).join();
    AtomicInteger woken = new AtomicInteger();
    resolved.onChange(woken::incrementAndGet);
    assertThat(woken).hasValue(1);
  }

  @Test
  void refusesAnExpiredTokenBeforeItIsDeleted() {
    NewToken asked = AclServer.newToken("", NewGrants.NONE);
    Token token =
        server
            .writes
            .createToken(
                new NewToken(
                    "",
                    "",
                    "",
                    asked.roles(),
                    asked.grants(),
                    false,
                    "",
                    "",
                    Duration.ofHours(1),
                    null))
            .join();
    server.upkeep.stop();
    server.node.time.advance(Duration.ofHours(1).minusNanos(1));
    assertThat(server.resolver.resolve(server.state(), token.secret()).token()).contains(token);
    assertThat(server.resolver.lifeLeft(server.resolver.resolve(server.state(), token.secret())))
        .contains(Duration.ofNanos(1));
    server.node.time.advance(Duration.ofNanos(1));
    server.assertUnknown(token.secret());
  }

  @Test
  void sharesOneAuthorizerAmongTokensWithEqualRights() {
    Token one = server.token("p", READ);
    Token other = server.token("q", "key_prefix \"\" {\n  policy = \"read\"\n}");
    assertThat(server.resolver.resolve(server.state(), one.secret()).authorizer())
        .isSameAs(server.resolver.resolve(server.state(), other.secret()).authorizer());
  }

  @Test
  void keepsCompiledRulesForAMinuteWhileTokensChange() {
    Token token = server.token("p", READ);
    Authorizer first = authorizerAfterAnotherTokenWasCreated(token);
    server.node.time.advance(Duration.ofSeconds(59));
    assertThat(authorizerAfterAnotherTokenWasCreated(token)).isSameAs(first);
    server.node.time.advance(Duration.ofSeconds(1));
    assertThat(authorizerAfterAnotherTokenWasCreated(token)).isNotSameAs(first);
  }

  private Authorizer authorizerAfterAnotherTokenWasCreated(Token token) {
    server.writes.createToken(AclServer.newToken("", NewGrants.NONE)).join();
    return server.resolver.resolve(server.state(), token.secret()).authorizer();
  }

  @Test
  void appliesPoliciesAndIdentitiesOnlyInTheirDatacenters() {
    Token token = server.token("p", "");
    server.writes.createPolicy("far", "", READ, List.of("dc2")).join();
    server
        .writes
        .createPolicy("near", "", "event_prefix \"\" { policy = \"read\" }", List.of("dc1", "dc2"))
        .join();
    Grants grants =
        new Grants(
            List.of(policy("far"), policy("near")),
            List.of(
                new ServiceIdentity("web", List.of("dc1")),
                new ServiceIdentity("db", List.of("dc2"))),
            List.of(new NodeIdentity("n1", "dc1"), new NodeIdentity("n2", "dc2")),
            List.of(new TemplatedPolicy("builtin/dns", "", List.of("dc2"))));
    server.apply(new AclCommand.Update(with(token, List.of(), grants)));
    Authorizer authorizer = server.resolver.resolve(server.state(), token.secret()).authorizer();
    assertThat(authorizer.allows(Resource.KEY, Access.READ, "a")).isFalse();
    assertThat(authorizer.allows(Resource.EVENT, Access.READ, "a")).isTrue();
    assertThat(authorizer.allows(Resource.SERVICE, Access.WRITE, "web")).isTrue();
    assertThat(authorizer.allows(Resource.SERVICE, Access.WRITE, "web-sidecar-proxy")).isTrue();
    assertThat(authorizer.allows(Resource.SERVICE, Access.WRITE, "db")).isFalse();
    assertThat(authorizer.allows(Resource.SERVICE, Access.READ, "db")).isTrue();
    assertThat(authorizer.allows(Resource.NODE, Access.WRITE, "n1")).isTrue();
    assertThat(authorizer.allows(Resource.NODE, Access.WRITE, "n2")).isFalse();
    assertThat(authorizer.allows(Resource.QUERY, Access.READ, "a")).isFalse();
  }

  @Test
  void refusesRequestsWithAPolicyThatItCannotRead() {
    Token token = server.token("p", READ);
    server.apply(
        new AclCommand.Update(
            new Policy(
                policyOf(token), "p", "", "key \"a\" { policy = \"later\" }", List.of(), 0, 0)));
    assertThatThrownBy(() -> server.resolver.resolve(server.state(), token.secret()))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("policy \"p\": Invalid key policy");
  }

  @Test
  void readsTheRulesOfOldTokensInTheirOwnSyntax() {
    Token token = server.token("p", "");
    Token old =
        new Token(
            token.accessor(),
            token.secret(),
            "",
            List.of(),
            Grants.NONE,
            false,
            "",
            "key \"a\" { policy = \"read\" }",
            token.createTime(),
            null,
            0,
            0);
    server.apply(new AclCommand.Update(old));
    assertThat(server.allows(token, Access.READ, "a/b")).isTrue();
  }

  /// Any order of changes and lookups gives what a new resolver would say.
  @SeededTest(runs = 50)
  void neverAnswersFromBefore(Gen gen) {
    Token token = server.token("p", READ);
    for (int step = 0; step < gen.size(); step++) {
      switch (gen.below(4)) {
        case 0 ->
            server
                .writes
                .updatePolicy(policyOf(token), "p", "", gen.oneOf(READ, WRITE, ""), List.of())
                .join();
        case 1 -> server.writes.createToken(AclServer.newToken("", NewGrants.NONE)).join();
        case 2 -> server.node.put("a", "b");
        default -> {}
      }
      AclResolver fresh =
          new AclResolver(server.node.time, new AclSettings(true, false, "dc1", ""));
      assertThat(server.resolver.resolve(server.state(), token.secret()).authorizer())
          .isEqualTo(fresh.resolve(server.state(), token.secret()).authorizer());
    }
  }

  private Watch wait(Token token, AtomicInteger woken) {
    return server.resolver.resolve(server.state(), token.secret()).onChange(woken::incrementAndGet);
  }

  private AclId policy(String name) {
    return AclQueries.policy(server.state(), WatchSet.NONE, name).value().orElseThrow().id();
  }

  private static AclId policyOf(Token token) {
    return token.grants().policies().getFirst();
  }

  private static Token with(Token token, List<AclId> roles, Grants grants) {
    return new Token(
        token.accessor(),
        token.secret(),
        token.description(),
        roles,
        grants,
        token.local(),
        token.authMethod(),
        token.legacyRules(),
        token.createTime(),
        token.expirationTime(),
        0,
        0);
  }

  @Test
  void refusesATokenWithTooManyRules() {
    String rules = "service \"a\" { policy = \"read\" }\n".repeat(15_000);
    Token one = server.token("p", rules);
    List.of("q", "r", "s").forEach(name -> server.token(name, rules));
    assertThat(server.allows(one, Access.READ, "a")).isFalse();
    Token all =
        server
            .writes
            .createToken(AclServer.newToken("", AclServer.policies("p", "q", "r", "s")))
            .join();
    assertThatThrownBy(() -> server.allows(all, Access.READ, "a"))
        .hasMessageContaining("more than 100000 rules");
  }

  @Test
  void refusesATokenWithTooManyLinks() {
    server.token("p", READ);
    var links = AclServer.policies(Collections.nCopies(2049, "p").toArray(String[]::new));
    assertThatThrownBy(() -> server.writes.createToken(AclServer.newToken("", links)).join())
        .hasMessageContaining("Invalid Policies: a token may have at most 2048");
  }

  @Test
  void grantsTheRulesOfATemplatedPolicy() {
    Token token = server.token("p", "");
    var client = new TemplatedPolicy("builtin/nomad-client", "", List.of("dc1"));
    server.apply(
        new AclCommand.Update(
            with(token, List.of(), new Grants(List.of(), List.of(), List.of(), List.of(client)))));

    assertThat(server.allows(token, Access.READ, "a")).isTrue();
    assertThat(server.allows(token, Access.WRITE, "a")).isFalse();
  }

  @Test
  void reportsSinceWhenATokenHasHadItsPermissions() {
    Token token = server.token("p", READ);
    server.token("unrelated", READ);
    ResolvedToken created = server.resolver.resolve(server.state(), token.secret());
    assertThat(created.changeIndex()).isEqualTo(token.createIndex());
    assertThat(created.isAsCreated()).isTrue();

    server.writes.updatePolicy(policyOf(token), "p", "", WRITE, List.of()).join();

    ResolvedToken changed = server.resolver.resolve(server.state(), token.secret());
    assertThat(changed.changeIndex()).isEqualTo(server.state().index());
    assertThat(changed.isAsCreated()).isFalse();
  }

  @Test
  void refusesATokenWhosePoliciesAreTooLongTogether() {
    Token token = server.token("p", "");
    var tooLong = new Policy(policyOf(token), "p", "", " ".repeat((8 << 20) + 1), List.of(), 0, 0);
    server.node.store.apply(List.of(CommandCodec.encode(new AclCommand.Update(tooLong))));

    assertThatThrownBy(() -> server.allows(token, Access.READ, "a"))
        .hasMessageContaining("characters of policies");
  }
}
