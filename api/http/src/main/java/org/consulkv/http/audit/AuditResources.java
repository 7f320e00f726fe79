package org.consulkv.http.audit;

import java.util.List;
import org.consulkv.base.text.Ascii;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.txn.TxnOp;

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

  /// The verb precedes the name.
  public static String of(TxnOp operation) {
    return switch (operation) {
      case TxnOp.KvOp op -> verb(op.verb()) + " key:" + op.key();
      case TxnOp.NodeOp op -> verb(op.verb()) + " node:" + op.node().name();
      case TxnOp.ServiceOp op ->
          verb(op.verb()) + " service:" + op.service().node() + "/" + op.service().id();
      case TxnOp.CheckOp op ->
          verb(op.verb()) + " check:" + op.check().node() + "/" + op.check().id();
      case TxnOp.UnknownVerb _ -> "unknown";
    };
  }

  /// Without the id, because it permits executing the query.
  public static List<String> of(PreparedQuery query) {
    return List.of("query:" + query.name(), "service-name:" + query.service().service());
  }

  private static String verb(Enum<?> verb) {
    return Ascii.lower(verb.name()).replace('_', '-');
  }
}
