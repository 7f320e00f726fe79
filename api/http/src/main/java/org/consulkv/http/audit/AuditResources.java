package org.consulkv.http.audit;

import java.util.List;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.query.PreparedQuery;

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

  /// Without the id, because it permits executing the query.
  public static List<String> of(PreparedQuery query) {
    return List.of("query:" + query.name(), "service-name:" + query.service().service());
  }
}
