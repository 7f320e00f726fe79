package org.consulkv.cli.acl;

import org.consulkv.cli.catalog.HclReader;
import org.consulkv.cli.command.Command;
import org.jspecify.annotations.Nullable;

/// The commands for access control by name.
public final class AclCommands {
  private AclCommands() {}

  /// Returns the command with this name, or null if there is none.
  public static @Nullable Command find(String name, HclReader hcl) {
    return switch (name) {
      case "acl bootstrap" -> new Bootstrap();
      case "acl set-agent-token" -> new SetAgentToken();
      case "acl templated-policy list" -> new TemplatedPolicyCommand("list", hcl);
      case "acl templated-policy read" -> new TemplatedPolicyCommand("read", hcl);
      case "acl templated-policy preview" -> new TemplatedPolicyCommand("preview", hcl);
      case "logout" -> new Logout();
      case "acl token create" -> new TokenCreate(hcl);
      case "acl token update" -> new TokenUpdate(hcl);
      case "acl token clone" -> new TokenClone();
      case "acl policy create" -> new PolicyWrite(true);
      case "acl policy update" -> new PolicyWrite(false);
      case "acl role create" -> new RoleWrite(true, hcl);
      case "acl role update" -> new RoleWrite(false, hcl);
      case "acl auth-method create" -> new AuthMethodWrite(true);
      case "acl auth-method update" -> new AuthMethodWrite(false);
      case "acl binding-rule create" -> new BindingRuleWrite(true);
      case "acl binding-rule update" -> new BindingRuleWrite(false);
      default -> {
        int last = name.lastIndexOf(' ');
        AclKind kind = last < 0 ? null : kind(name.substring(0, last));
        yield kind == null ? null : find(kind, name.substring(last + 1));
      }
    };
  }

  /// Returns the commands that exist for all kinds of entries.
  private static @Nullable Command find(AclKind kind, String verb) {
    return switch (verb) {
      case "read" -> new AclRead(kind);
      case "delete" -> new AclDelete(kind);
      case "list" -> new AclList(kind);
      default -> null;
    };
  }

  private static @Nullable AclKind kind(String words) {
    return switch (words) {
      case "acl token" -> AclKind.TOKEN;
      case "acl policy" -> AclKind.POLICY;
      case "acl role" -> AclKind.ROLE;
      case "acl auth-method" -> AclKind.AUTH_METHOD;
      case "acl binding-rule" -> AclKind.BINDING_RULE;
      default -> null;
    };
  }
}
