package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Token;
import org.consulkv.state.configentry.ConfigValue;
import org.junit.jupiter.api.Test;

class EntryValidatorTest {
  private final AclClient writes = new AclServer().writes;

  @Test
  void checksNamesAndDatacentersOfPoliciesAndRoles() {
    AclId id = writes.createPolicy("p", "", "", List.of()).join().id();

    assertRefused(writes.updatePolicy(id, "a b", "", "", List.of()), "invalid Name");
    assertRefused(writes.updatePolicy(id, "p", "", "", List.of("a b")), "invalid datacenter name");
    assertRefused(writes.createRole("a b", "", NewGrants.NONE), "invalid Name");
  }

  @Test
  void limitsTheLifetimeOfLoginsToBetweenAMinuteAndADay() {
    assertThat(writes.createAuthMethod(method(Duration.ofMinutes(1)))).isCompleted();
    assertThat(writes.updateAuthMethod(method(Duration.ofDays(1)))).isCompleted();

    assertRefused(
        writes.updateAuthMethod(method(Duration.ofDays(1).plusSeconds(1))), "cannot be more than");
  }

  @Test
  void requiresAVariableExactlyForTemplatesThatHaveOne() {
    writes.createAuthMethod(method(Duration.ZERO)).join();
    AclId id =
        writes.createBindingRule(template(Token.ANONYMOUS, "builtin/service", "web")).join().id();

    assertRefused(
        writes.updateBindingRule(template(id, "builtin/service", "")), "BindVars.Name is required");
    assertRefused(
        writes.updateBindingRule(template(id, "builtin/dns", "web")), "BindVars is only for");
  }

  @Test
  void refusesToBootstrapWithASecretThatIsNoUuid() {
    assertRefused(writes.bootstrap(0, "password"), "must be a UUID");
  }

  private static AuthMethod method(Duration ttl) {
    var keys = new ConfigValue.Text("https://localhost/keys");
    return new AuthMethod(
        "ci", "jwt", "", "", ttl, "", ConfigValue.Fields.NONE.with("JWKSURL", keys), 0, 0);
  }

  private static BindingRule template(AclId id, String name, String variable) {
    return new BindingRule(id, "", "ci", "", "templated-policy", name, variable, 0, 0);
  }

  private static void assertRefused(CompletableFuture<?> answer, String phrase) {
    assertThatThrownBy(answer::join)
        .cause()
        .isInstanceOf(ApiException.class)
        .hasMessageContaining(phrase);
  }
}
