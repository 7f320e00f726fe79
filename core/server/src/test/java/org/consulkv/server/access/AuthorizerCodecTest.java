package org.consulkv.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.junit.jupiter.api.Test;

class AuthorizerCodecTest {
  private static Authorizer carried(Authorizer authorizer) throws IOException {
    return AuthorizerCodec.decode(AuthorizerCodec.encode(authorizer));
  }

  @Test
  void keepsEveryResourceAndAccess() throws IOException {
    List<Rule> rules = new ArrayList<>();
    for (Resource resource : Resource.values()) {
      for (Access access : Access.values()) {
        rules.add(new Rule(resource, resource.isNamed() ? "größe/" + access : "", false, access));
      }
    }
    Authorizer all = Authorizer.of(rules, true);
    assertThat(carried(all)).isEqualTo(all);
  }

  @Test
  void keepsTheDefaultPolicyOfAuthorizersWithoutRules() throws IOException {
    assertThat(carried(Authorizer.of(List.of(), true)).allows(Resource.KEY, Access.READ)).isTrue();
    assertThat(carried(Authorizer.of(List.of(), false)).allows(Resource.KEY, Access.READ))
        .isFalse();
    assertThat(AuthorizerCodec.encode(Authorizer.of(List.of(), false)).isEmpty()).isFalse();
  }

  @Test
  void refusesRulesThatItDoesNotKnow() {
    Bytes rule = Bytes.owning(new byte[] {18, 3, 10, 1, 'x'});
    assertThatThrownBy(() -> AuthorizerCodec.decode(rule)).hasMessageContaining("unknown rule: x");
  }

  @Test
  void keepsPrefixRulesApartFromExactOnes() throws IOException {
    Authorizer both =
        Authorizer.of(
            List.of(
                Rule.prefix(Resource.KEY, "a", Access.DENY),
                Rule.exact(Resource.KEY, "a", Access.READ)),
            true);

    assertThat(carried(both).rules()).isEqualTo(both.rules());
  }

  @Test
  void keepsTheAccessor() throws IOException {
    Bytes encoded = AuthorizerCodec.encode(ResolvedToken.of(Authorizer.UNRESTRICTED, "accessor"));

    assertThat(AuthorizerCodec.decodeToken(encoded).accessor()).isEqualTo("accessor");
  }
}
