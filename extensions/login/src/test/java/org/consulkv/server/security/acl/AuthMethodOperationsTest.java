package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.server.security.acl.AclServer.assertRefused;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.login.server.AuthMethodOperations;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Token;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.junit.jupiter.api.Test;

/// Refusals are in the words that are recorded in `tests/conformance/scenarios/acl`.
class AuthMethodOperationsTest {
  private static final AclId UNKNOWN =
      AclId.parse("8b2e5c7a-1111-2222-3333-444455556666").orElseThrow();

  private final AclClient writes = new AclServer().writes;

  @Test
  void checksAuthMethods() {
    String invalid = "Invalid Auth Method: ";
    assertRefused(
        method("am1", "frob", "", 0), invalid + "Type should be one of: [jwt kubernetes]");
    assertRefused(method("", "jwt", "", 0), invalid + "no Name is set");
    assertRefused(
        method("a b", "jwt", "", 0),
        invalid + "invalid Name. Only alphanumeric characters, '-' and '_' are allowed");
    assertRefused(method("am1", "kubernetes", "", 0), invalid + "Config.Host is required");
    assertRefused(
        method("am1", "kubernetes", "frob", 0),
        invalid + "TokenLocality should be one of 'local' or 'global'");
    assertRefused(method("am1", "kubernetes", "", 1), "MaxTokenTTL 1s cannot be less than 1m0s");
    assertRefused(
        method("am1", "jwt", "", 0),
        invalid
            + "exactly one of 'JWTValidationPubKeys', 'JWKSURL', or 'OIDCDiscoveryURL' must be set"
            + " for type \"jwt\"");
  }

  @Test
  void checksBindingRules() {
    Fields config = new Fields(Map.of("JWKSURL", new Text("https://localhost/keys")));
    create(new AuthMethod("jw2", "jwt", "", "", Duration.ZERO, "", config, 0, 0)).join();
    String invalid = "Invalid Binding Rule: ";
    assertRefused(rule("jw2", "frob", "x"), invalid + "unknown BindType \"frob\"");
    assertRefused(rule("jw2", "service", ""), invalid + "no BindName is set");
    assertRefused(rule("jw2", "", "x"), invalid + "no BindType is set");
    assertRefused(rule("nosuch", "service", "x"), "cannot find auth method with name \"nosuch\"");
    BindingRule created = rule("jw2", "service", "web").join();
    assertThat(created.createIndex()).isEqualTo(created.modifyIndex()).isPositive();
  }

  @Test
  void limitsTheLifetimeOfLoginsToBetweenAMinuteAndADay() {
    assertThat(create(method(Duration.ofMinutes(1)))).isCompleted();
    assertThat(update(method(Duration.ofDays(1)))).isCompleted();

    assertRefusedWith(update(method(Duration.ofDays(1).plusSeconds(1))), "cannot be more than");
  }

  @Test
  void requiresAVariableExactlyForTemplatesThatHaveOne() {
    create(method(Duration.ZERO)).join();
    AclId id = create(template(Token.ANONYMOUS, "builtin/service", "web")).join().id();

    assertRefusedWith(update(template(id, "builtin/service", "")), "BindVars.Name is required");
    assertRefusedWith(update(template(id, "builtin/dns", "web")), "BindVars is only for");
  }

  @Test
  void authMethodsOfASecondaryNeitherCreateNorDeleteGlobalTokens() {
    var servers = new ReplicatedServers(true, "deny");
    var config = new ConfigValue.Fields(Map.of("Host", new ConfigValue.Text("https://k8s")));
    var method = new AuthMethod("m", "kubernetes", "", "", Duration.ZERO, "global", config, 0, 0);
    new AclClient(servers.primary).run(new AuthMethodOperations.Put(method)).join();
    var binding =
        new BindingRule(Token.ANONYMOUS, "", "m", "", "policy", "global-management", "", 0, 0);
    Token token = new AclClient(servers.primary).login(method, List.of(binding)).join();
    servers.advanceSeconds(1);
    assertRefused(
        new AclClient(servers.secondary).run(new AuthMethodOperations.Put(method)),
        "Invalid Auth Method: TokenLocality 'global' can only be used in the primary datacenter");
    new AclClient(servers.secondary).run(new AuthMethodOperations.Delete("m")).join();
    assertThat(servers.access(token.secret())).isEqualTo("write");
  }

  private CompletableFuture<AuthMethod> method(
      String name, String type, String locality, int ttlSeconds) {
    return create(
        new AuthMethod(
            name, type, "", "", Duration.ofSeconds(ttlSeconds), locality, Fields.NONE, 0, 0));
  }

  private CompletableFuture<BindingRule> rule(String method, String type, String name) {
    return create(new BindingRule(UNKNOWN, "", method, "", type, name, "", 0, 0));
  }

  private static AuthMethod method(Duration ttl) {
    var keys = new ConfigValue.Text("https://localhost/keys");
    return new AuthMethod(
        "ci", "jwt", "", "", ttl, "", ConfigValue.Fields.NONE.with("JWKSURL", keys), 0, 0);
  }

  private static BindingRule template(AclId id, String name, String variable) {
    return new BindingRule(id, "", "ci", "", "templated-policy", name, variable, 0, 0);
  }

  private CompletableFuture<AuthMethod> create(AuthMethod method) {
    return writes.run(new AuthMethodOperations.Put(method));
  }

  private CompletableFuture<BindingRule> create(BindingRule rule) {
    return writes.run(new AuthMethodOperations.CreateRule(rule));
  }

  private CompletableFuture<AuthMethod> update(AuthMethod method) {
    return writes.run(AuthMethodOperations.Put.at(method.name(), method));
  }

  private CompletableFuture<BindingRule> update(BindingRule rule) {
    return writes.run(new AuthMethodOperations.UpdateRule(rule.id(), rule));
  }

  private static void assertRefusedWith(CompletableFuture<?> answer, String phrase) {
    assertThatThrownBy(answer::join)
        .cause()
        .isInstanceOf(ApiException.class)
        .hasMessageContaining(phrase);
  }
}
