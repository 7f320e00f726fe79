package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.server.security.acl.AclServer.assertRefused;
import static org.consulkv.server.security.acl.AclServer.policies;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.security.acl.NewGrants.Link;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Grants.NodeIdentity;
import org.consulkv.state.acl.Grants.ServiceIdentity;
import org.consulkv.state.acl.Grants.TemplatedPolicy;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Refusals in the words that are recorded in `tests/conformance/scenarios/acl`.
class AclWritesTest {
  private static final AclId UNKNOWN =
      AclId.parse("8b2e5c7a-1111-2222-3333-444455556666").orElseThrow();

  private final AclServer server = new AclServer();
  private final AclClient writes = server.writes;

  @Test
  void refusesToBootstrapWhenThereIsAManagementToken() {
    assertRefused(
        writes.bootstrap(0, ""),
        "Permission denied: ACL bootstrap no longer allowed (reset index: 6)");
    Token token = writes.bootstrap(6, "").join();
    assertThat(
            server
                .resolver
                .resolve(server.state(), token.secret())
                .authorizer()
                .allows(Resource.ACL, Access.WRITE))
        .isTrue();
  }

  @Test
  void refusesPoliciesWithBadNames() {
    String unset = "Invalid Policy: no Name is set";
    String invalid =
        "Invalid Policy: invalid Name. Only alphanumeric characters, '-' and '_' are allowed";
    assertRefused(policy("", ""), unset);
    assertRefused(policy("a b", ""), invalid);
    assertRefused(policy("é", ""), invalid);
    assertRefused(policy("x".repeat(129), ""), invalid);
    assertThat(policy("x".repeat(128), "").join().name()).hasSize(128);
  }

  @Test
  void checksThatThePolicyIsNewBeforeItsRules() {
    policy("pb", "frob \"a\" { policy = \"read\" }").join();
    String exists = "Invalid Policy: A Policy with Name \"pb\" already exists";
    assertRefused(policy("pb", "key \"a\" {"), exists);
    assertRefused(
        policy("global-management", ""),
        "Invalid Policy: A Policy with Name \"global-management\" already exists");
    assertRefused(
        policy("pb3", "keyring = \"list\""),
        "Invalid keyring policy: \"list\" in line 1: must be \"read\", \"write\" or \"deny\"");
  }

  @Test
  void protectsTheBuiltInPolicyAndTheAnonymousToken() {
    assertRefused(
        writes.deletePolicy(Policy.GLOBAL_MANAGEMENT),
        "Delete operation not permitted on the builtin global-management policy");
    assertRefused(
        writes.updatePolicy(Policy.GLOBAL_MANAGEMENT, "renamed", "", "", List.of()),
        "Changing the Rules for the builtin global-management policy is not permitted");
    assertThat(
            writes
                .updatePolicy(
                    Policy.GLOBAL_MANAGEMENT,
                    "renamed",
                    "",
                    Policy.globalManagement().rules(),
                    List.of())
                .join()
                .name())
        .isEqualTo("renamed");
    assertRefused(
        writes.deleteToken(Token.ANONYMOUS),
        "Delete operation not permitted on the anonymous token");
  }

  @Test
  void refusesUpdatesOfWhatDoesNotExist() {
    assertRefused(
        writes.updatePolicy(UNKNOWN, "z", "", "", List.of()), "cannot find policy " + UNKNOWN);
    assertRefused(
        writes.updateToken(UNKNOWN, AclServer.newToken("x", NewGrants.NONE)),
        "Cannot find token \"" + UNKNOWN + "\"");
    assertRefused(writes.cloneToken(UNKNOWN, ""), "ACL not found");
    assertRefused(writes.deleteToken(UNKNOWN), "Cannot find token to delete");
    assertRefused(writes.deletePolicy(UNKNOWN), "Cannot find policy to delete");
  }

  @Test
  void acceptsOneInnerSlashInTheNameOfAPolicy() {
    assertThat(policy("team/web", "").join().name()).isEqualTo("team/web");
    for (String name : List.of("/web", "web/", "a/b/c", "a//b", "/")) {
      assertRefused(
          policy(name, ""),
          "Invalid Policy: invalid Name. Only alphanumeric characters, '-' and '_' are allowed");
    }
    assertRefused(
        policy("Builtin/mine", ""),
        "Invalid Policy: invalid Name. The prefix 'builtin/' is reserved");
  }

  @Test
  void hasAProtectedPolicyThatReadsEverythingAndWritesNothing() {
    Token token =
        writes.createToken(AclServer.newToken("", policies("builtin/global-read-only"))).join();
    Authorizer rules = server.resolver.resolve(server.state(), token.secret()).authorizer();
    assertThat(Resource.values())
        .allMatch(resource -> rules.allows(resource, Access.READ))
        .noneMatch(resource -> Permission.any(resource, Access.WRITE).isGrantedBy(rules));
    assertRefused(
        writes.deletePolicy(Policy.GLOBAL_READ_ONLY),
        "Delete operation not permitted on the builtin/global-read-only policy");
    assertRefused(
        writes.updatePolicy(Policy.GLOBAL_READ_ONLY, "a", "", "acl = \"write\"", List.of()),
        "Changing the Rules for the builtin/global-read-only policy is not permitted");
  }

  @Test
  void refusesLinksToNothing() {
    assertRefused(
        writes.createToken(AclServer.newToken("", policies("nosuch"))),
        "No such ACL policy with name \"nosuch\"");
    assertRefused(
        writes.createToken(AclServer.newToken("", policies(""))),
        "No such ACL policy with name \"\"");
    assertRefused(
        writes.createToken(
            AclServer.newToken(
                "",
                new NewGrants(
                    List.of(new Link(UNKNOWN.text(), "")), List.of(), List.of(), List.of()))),
        "No such ACL policy with ID \"" + UNKNOWN + "\"");
    NewToken roles =
        new NewToken(
            "",
            "",
            "",
            List.of(new Link("", "nosuch")),
            NewGrants.NONE,
            false,
            "",
            "",
            Duration.ZERO,
            null);
    assertRefused(writes.createToken(roles), "No such ACL role with name \"nosuch\"");
  }

  @Test
  void refusesMalformedIdentities() {
    String allowed = "Only alphanumeric characters, '-' and '_' are allowed";
    assertRefused(
        service(false, new ServiceIdentity("", List.of())),
        "Service identity is missing the service name field on this token");
    assertRefused(
        service(false, new ServiceIdentity("UPPER x", List.of())),
        "Service identity \"UPPER x\" has an invalid name. " + allowed);
    assertRefused(
        service(true, new ServiceIdentity("web", List.of("dc1"))),
        "Service identity \"web\" cannot specify a list of datacenters on a local token");
    assertRefused(
        node(new NodeIdentity("x", "")),
        "Node identity is missing the datacenter field on this token");
    assertRefused(
        node(new NodeIdentity("X Y", "dc1")), "Node identity has an invalid name. " + allowed);
    assertRefused(
        node(new NodeIdentity("", "dc1")),
        "Node identity is missing the node name field on this token");
  }

  @Test
  void keepsOneIdentityForEachServiceInTheOrderOfTheNames() {
    assertThat(
            service(
                    false,
                    new ServiceIdentity("web", List.of("dc1")),
                    new ServiceIdentity("api", List.of("dc1")),
                    new ServiceIdentity("web", List.of("dc2")),
                    new ServiceIdentity("api", List.of()))
                .join()
                .grants()
                .services())
        .containsExactly(
            new ServiceIdentity("api", List.of()),
            new ServiceIdentity("web", List.of("dc1", "dc2")));
  }

  @Test
  void refusesUnknownTemplatesAndMissingNames() {
    assertThat(template("builtin/dns", "").join().grants().templates()).hasSize(1);
    assertRefused(template("frob", ""), "no such ACL templated policy with Name \"frob\"");
    assertRefused(
        template("builtin/service", ""),
        "validation error for templated policy \"builtin/service\": invalid name \"\"");
    assertRefused(
        template("builtin/dns", "x"),
        "validation error for templated policy \"builtin/dns\": invalid name \"x\"");
  }

  @Test
  void bindsTheLifeOfATokenToAMinuteAndADay() {
    assertRefused(
        expiring(Duration.ofSeconds(1), null),
        "ExpirationTime cannot be less than 1m0s in the future (was 1s)");
    assertRefused(
        expiring(Duration.ofDays(2), null),
        "ExpirationTime cannot be more than 24h0m0s in the future (was 48h0m0s)");
    assertRefused(
        expiring(Duration.ofHours(-1), null), "Token Expiration TTL '-1h0m0s' should be > 0");
    assertRefused(
        expiring(Duration.ZERO, Instant.parse("2001-01-01T00:00:00Z")),
        "ExpirationTime cannot be before CreateTime");
    assertThat(expiring(Duration.ZERO, Instant.parse("9999-01-01T00:00:00Z")))
        .isCompletedExceptionally();
    Instant now = server.node.time.now();
    assertThat(expiring(Duration.ofMinutes(1), null).join().expirationTime())
        .isEqualTo(now.plusSeconds(60));
    assertThat(expiring(Duration.ZERO, now.plusSeconds(86_400)).join().expirationTime())
        .isEqualTo(now.plusSeconds(86_400));
  }

  @Test
  void keepsWhatIdentifiesATokenInUpdates() {
    Token token = expiring(Duration.ofHours(2), null).join();
    Token updated =
        writes.updateToken(token.accessor(), AclServer.newToken("two", NewGrants.NONE)).join();
    assertThat(updated.description()).isEqualTo("two");
    assertThat(updated.secret()).isEqualTo(token.secret());
    assertThat(updated.expirationTime()).isEqualTo(token.expirationTime());
    assertThat(updated.createTime()).isEqualTo(token.createTime());
    assertRefused(
        writes.updateToken(token.accessor(), full("", "", false, Duration.ofHours(3), null)),
        "Cannot change expiration time of " + token.accessor());
    assertRefused(
        writes.updateToken(token.accessor(), full("", "", true, Duration.ZERO, null)),
        "cannot toggle local mode of " + token.accessor());
    assertRefused(
        writes.updateToken(token.accessor(), full("", UNKNOWN.text(), false, Duration.ZERO, null)),
        "Changing a token's SecretID is not permitted");
  }

  @Test
  void takesGivenIdsThatAreFree() {
    String accessor = "22222222-2222-4222-8222-222222222222";
    String secret = "11111111-1111-4111-8111-111111111111";
    Token token = writes.createToken(full(accessor, secret, false, Duration.ZERO, null)).join();
    assertThat(token.accessor().text()).isEqualTo(accessor);
    assertThat(token.secret()).isEqualTo(secret);
    assertRefused(
        writes.createToken(full(accessor, "", false, Duration.ZERO, null)),
        "Invalid Token: AccessorID is already in use");
    assertRefused(
        writes.createToken(full("x", "", false, Duration.ZERO, null)),
        "Invalid Token: AccessorID is not a valid UUID");
    assertThat(writes.createToken(full(new UUID(0, 5).toString(), "", false, Duration.ZERO, null)))
        .isCompletedExceptionally();
  }

  @Test
  void refusesWhatOnlyLoginsAndOldTokensHave() {
    assertRefused(
        writes.createToken(with("", "key \"\" {}")), "Rules cannot be specified for this token");
    assertRefused(
        writes.createToken(with("x", "")), "AuthMethod field is disallowed outside of Login");
  }

  @Test
  void clonesATokenWithIdsOfItsOwn() {
    Token token = server.token("p", "key_prefix \"\" { policy = \"read\" }");
    Token copy = writes.cloneToken(token.accessor(), "copy").join();
    assertThat(copy.description()).isEqualTo("copy");
    assertThat(copy.grants()).isEqualTo(token.grants());
    assertThat(copy.accessor()).isNotEqualTo(token.accessor());
    assertThat(copy.secret()).isNotEqualTo(token.secret());
  }

  private CompletableFuture<Policy> policy(String name, String rules) {
    return writes.createPolicy(name, "", rules, List.of());
  }

  private CompletableFuture<Token> service(boolean local, ServiceIdentity... services) {
    return create(local, new NewGrants(List.of(), List.of(services), List.of(), List.of()));
  }

  private CompletableFuture<Token> node(NodeIdentity node) {
    return create(false, new NewGrants(List.of(), List.of(), List.of(node), List.of()));
  }

  private CompletableFuture<Token> template(String template, String name) {
    return create(
        false,
        new NewGrants(
            List.of(),
            List.of(),
            List.of(),
            List.of(new TemplatedPolicy(template, name, List.of()))));
  }

  private CompletableFuture<Token> create(boolean local, NewGrants grants) {
    return writes.createToken(
        new NewToken("", "", "", List.of(), grants, local, "", "", Duration.ZERO, null));
  }

  private CompletableFuture<Token> expiring(Duration ttl, @Nullable Instant time) {
    return writes.createToken(full("", "", false, ttl, time));
  }

  private static NewToken full(
      String accessor, String secret, boolean local, Duration ttl, @Nullable Instant time) {
    return new NewToken(accessor, secret, "", List.of(), NewGrants.NONE, local, "", "", ttl, time);
  }

  private static NewToken with(String authMethod, String rules) {
    return new NewToken(
        "", "", "", List.of(), NewGrants.NONE, false, authMethod, rules, Duration.ZERO, null);
  }

  @Test
  void refusesTheFirstBootstrapWithAnotherSecretThanTheReservedOne() {
    AclClient reserved = new AclClient(new TestServer().server);
    reserved.reserveBootstrap("6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11");

    assertThatThrownBy(() -> reserved.bootstrap(7, "").join())
        .hasMessageContaining("bootstraps ACLs itself");
  }
}
