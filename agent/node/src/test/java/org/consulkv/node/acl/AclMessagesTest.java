package org.consulkv.node.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.security.acl.PrimaryDatacenter.GlobalToken;
import org.consulkv.server.security.acl.ReplicaDigest;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Token;
import org.consulkv.testkit.records.RecordExtremes;
import org.junit.jupiter.api.Test;

class AclMessagesTest {
  private static final Token TOKEN = RecordExtremes.of(Token.class).values().iterator().next();

  private static Authorizer carried(Authorizer authorizer) {
    Bytes sent =
        AclCalls.GLOBAL_TOKEN.encodeResponse(
            AclMessages.result(Optional.of(new GlobalToken(TOKEN, authorizer))));
    return AclMessages.token(AclCalls.GLOBAL_TOKEN.decodeResponse(sent)).orElseThrow().authorizer();
  }

  @Test
  void keepsEveryResourceAndAccess() {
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
  void keepsTheDefaultPolicyOfAuthorizersWithoutRules() {
    assertThat(carried(Authorizer.of(List.of(), true)).allows(Resource.KEY, Access.READ)).isTrue();
    assertThat(carried(Authorizer.of(List.of(), false)).allows(Resource.KEY, Access.READ))
        .isFalse();
  }

  @Test
  void aTokenWithAnUnknownRuleAllowsNothing() {
    Bytes allowsByDefault = Bytes.owning(new byte[] {8, 1, 18, 4, 8, 99, 32, 1});

    assertThat(
            AclMessages.token(new AclCalls.GlobalTokenResult(Optional.of(TOKEN), allowsByDefault)))
        .contains(new GlobalToken(TOKEN, Authorizer.of(List.of(), false)));
  }

  @Test
  void keepsPrefixRulesApartFromExactOnes() {
    Authorizer both =
        Authorizer.of(
            List.of(
                Rule.prefix(Resource.KEY, "a", Access.DENY),
                Rule.exact(Resource.KEY, "a", Access.READ)),
            true);

    assertThat(carried(both).rules()).isEqualTo(both.rules());
  }

  @Test
  void keepsADigest() {
    Bytes hash = Bytes.owning(new byte[32]);
    var digest =
        new ReplicaDigest(
            Map.of(new AclId(new UUID(0, 1)), hash),
            Map.of(new AclId(new UUID(0, 2)), hash),
            Map.of(new AclId(new UUID(0, 3)), hash));

    assertThat(AclMessages.digest(AclMessages.encode(digest))).isEqualTo(digest);
  }

  @Test
  void refusesADigestWithEmptyEntries() {
    assertThatThrownBy(() -> AclMessages.digest(Bytes.owning(new byte[] {10, 0})))
        .hasMessageContaining("a hash has 0 bytes");
  }
}
