package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.server.security.acl.AclServer.assertRefused;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.security.acl.NewGrants.Link;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenValidatorTest {
  private final AclServer server = new AclServer();
  private final AuthMethod method = method("ci", "", Duration.ofMinutes(5));
  private final Policy policy = server.writes.createPolicy("admin", "", "", List.of()).join();
  private final Role role = server.writes.createRole("admin", "", NewGrants.NONE).join();

  @Test
  void grantsALoginWhatItsBindingNames() {
    assertThat(login(binding("role", "admin")).join().roles()).containsExactly(role.id());
    assertThat(login(binding("policy", "admin")).join().grants()).isEqualTo(Grants.of(policy.id()));
    assertThat(login(binding("service", "web")).join().grants().services())
        .containsExactly(new Grants.ServiceIdentity("web", List.of()));
    assertThat(login(binding("node", "n1")).join().grants().nodes())
        .containsExactly(new Grants.NodeIdentity("n1", "dc1"));
    assertThat(login(binding("templated-policy", "builtin/dns")).join().grants().templates())
        .containsExactly(new Grants.TemplatedPolicy("builtin/dns", "", List.of()));
  }

  @Test
  void refusesALoginThatWouldBeGrantedNothing() {
    assertRefused(login(), "Permission denied");
    assertRefused(login(binding("role", "none"), binding("policy", "none")), "Permission denied");
  }

  @ParameterizedTest
  @ValueSource(strings = {"role", "policy"})
  void acceptsAnotherSpellingFromTheOperatorButNotFromAClaim(String type) {
    BindingRule fromClaim =
        binding(type, "${value.team}").interpolated(text -> text.replace("${value.team}", "ADMIN"));

    assertRefused(login(fromClaim), "Permission denied");
    assertThat(login(binding(type, "ADMIN"))).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(strings = {"role", "policy"})
  void acceptsTheStoredSpellingFromAClaim(String type) {
    assertThat(
            login(
                binding(type, "${value.team}")
                    .interpolated(text -> text.replace("${value.team}", "admin"))))
        .isCompleted();
  }

  @Test
  void takesTheLifetimeAndLocalityOfALoginFromItsMethod() {
    List<BindingRule> web = List.of(binding("service", "web"));

    Token local = server.writes.login(method, web).join();
    Token global = server.writes.login(method("wide", "global", Duration.ZERO), web).join();

    assertThat(local.local()).isTrue();
    assertThat(local.expirationTime()).isEqualTo(server.node.time.now().plusSeconds(300));
    assertThat(global.local()).isFalse();
    assertThat(global.expirationTime()).isNull();
  }

  /// The clone would outlive the auth method.
  @Test
  void refusesToCloneTheTokenOfALogin() {
    Token token = login(binding("service", "web")).join();

    assertRefused(
        server.writes.cloneToken(token.accessor(), ""),
        "Cannot clone a token created from an auth method");
  }

  @Test
  void letsAnUpdateRepeatButNotChangeMethodRulesAndExpiration() {
    Token token = login(binding("service", "web")).join();
    Instant expiration = Objects.requireNonNull(token.expirationTime());

    assertThat(update(token, "ci", "", expiration)).isCompleted();
    assertRefused(
        update(token, "other", "", expiration), "Cannot change AuthMethod of " + token.accessor());
    assertRefused(
        update(token, "ci", "acl = \"write\"", expiration),
        "Rules cannot be specified for this token");
    assertRefused(
        update(token, "ci", "", expiration.plusSeconds(1)),
        "Cannot change expiration time of " + token.accessor());
  }

  @Test
  void linksARoleByItsIdOrNameOnce() {
    assertThat(
            withRoles(List.of(new Link(role.id().text(), ""), new Link("", "admin")))
                .join()
                .roles())
        .containsExactly(role.id());
  }

  @Test
  void limitsEveryListOfAToken() {
    Link link = new Link("", "admin");
    assertThat(withRoles(Collections.nCopies(2048, link))).isCompleted();
    assertRefused(withRoles(tooMany(link)), "Invalid Roles: a token may have at most 2048");
    Map.of(
            "ServiceIdentities",
                new NewGrants(
                    List.of(),
                    tooMany(new Grants.ServiceIdentity("web", List.of())),
                    List.of(),
                    List.of()),
            "NodeIdentities",
                new NewGrants(
                    List.of(), List.of(), tooMany(new Grants.NodeIdentity("n1", "dc1")), List.of()),
            "TemplatedPolicies",
                new NewGrants(
                    List.of(),
                    List.of(),
                    List.of(),
                    tooMany(new Grants.TemplatedPolicy("builtin/dns", "", List.of()))))
        .forEach((field, grants) ->
            assertRefused(
                server.writes.createToken(AclServer.newToken("", grants)),
                "Invalid " + field + ": a token may have at most 2048"));
  }

  private static <T> List<T> tooMany(T element) {
    return Collections.nCopies(2049, element);
  }

  private AuthMethod method(String name, String locality, Duration ttl) {
    Fields config =
        Fields.NONE
            .with("JWKSURL", new ConfigValue.Text("https://localhost/keys"))
            .with("ClaimMappings", Fields.NONE.with("team", new ConfigValue.Text("team")));
    return server
        .writes
        .store(new AuthMethod(name, "jwt", "", "", ttl, locality, config, 0, 0))
        .join();
  }

  private BindingRule binding(String type, String name) {
    return server
        .writes
        .store(new BindingRule(new AclId(UUID.randomUUID()), "", "ci", "", type, name, "", 0, 0))
        .join();
  }

  private CompletableFuture<Token> login(BindingRule... bindings) {
    return server.writes.login(method, List.of(bindings));
  }

  private CompletableFuture<Token> update(
      Token token, String authMethod, String rules, Instant expiration) {
    return server.writes.updateToken(
        token.accessor(),
        new NewToken(
            "",
            "",
            "",
            List.of(),
            NewGrants.NONE,
            token.local(),
            authMethod,
            rules,
            Duration.ZERO,
            expiration));
  }

  private CompletableFuture<Token> withRoles(List<Link> roles) {
    return server.writes.createToken(
        new NewToken("", "", "", roles, NewGrants.NONE, false, "", "", Duration.ZERO, null));
  }
}
