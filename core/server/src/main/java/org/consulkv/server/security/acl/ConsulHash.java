package org.consulkv.server.security.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.pki.Blake2b;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;

/// The field `Hash` of tokens, policies and roles, with the values that Consul reports, so that a
/// migration does not change it. The fields are joined without separators, so different entries can
/// have the same hash: compare entries by [AclEntry#hash].
public final class ConsulHash {
  private static final Set<String> INITIAL_TOKENS =
      Set.of("Master Token", "Bootstrap Token (Global Management)");

  private ConsulHash() {}

  public static Bytes of(AclEntry entry) {
    var text = new StringBuilder();
    switch (entry) {
      case Policy policy -> {
        text.append(policy.name()).append(policy.description()).append(policy.rules());
        policy.datacenters().forEach(text::append);
      }
      case Role role ->
          append(text.append(role.name()).append(role.description()), role.grants(), List.of());
      case Token token -> {
        text.append(token.description())
            .append(legacyType(token))
            .append(token.legacyRules())
            .append(token.local() ? "local" : "global");
        append(text, token.grants(), token.roles());
      }
      case AuthMethod _, BindingRule _ -> {
        return entry.hash();
      }
    }
    return Bytes.owning(Blake2b.digest(text.toString().getBytes(UTF_8)));
  }

  /// The `Type` that Consul 1.10 stores for its ACL system of before 1.4; empty for most tokens.
  public static String legacyType(Token token) {
    if (INITIAL_TOKENS.contains(token.description())
        && token.grants().policies().contains(Policy.GLOBAL_MANAGEMENT)) {
      return "management";
    }
    return token.legacyRules().isEmpty() ? "" : "client";
  }

  private static void append(StringBuilder text, Grants grants, List<AclId> roles) {
    grants.policies().forEach(text::append);
    roles.forEach(text::append);
    grants
        .services()
        .forEach(
            service -> text.append(service.name()).append(String.join("", service.datacenters())));
    grants.nodes().forEach(node -> text.append(node.name()).append(node.datacenter()));
    grants
        .templates()
        .forEach(policy ->
            text.append(policy.template())
                .append(policy.name())
                .append(String.join("", policy.datacenters())));
  }
}
