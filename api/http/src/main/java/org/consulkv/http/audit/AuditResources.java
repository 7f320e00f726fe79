package org.consulkv.http.audit;

import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;

/// Names what a request body concerns, as `kind:name`, without values and secrets.
public final class AuditResources {
  private AuditResources() {}

  public static String of(AclEntry entry) {
    return switch (entry) {
      case Token token -> "token:" + token.accessor();
      case Policy policy -> "policy:" + policy.name();
      case Role role -> "role:" + role.name();
      case AuthMethod method -> "auth-method:" + method.name();
      case BindingRule rule -> "binding-rule:" + rule.id();
    };
  }
}
