package org.consulkv.cli.acl;

import java.util.Locale;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.services.HclReader;

/// The commands for access control by name.
public final class AclCommands {
  private AclCommands() {}

  /// Returns a new command.
  ///
  /// @param name of a command that exists
  public static Command find(String name, HclReader hcl) {
    return switch (name) {
      case "acl bootstrap" -> new Bootstrap();
      case "acl set-agent-token" -> new SetAgentToken();
      case "acl templated-policy list" -> new TemplatedPolicyCommand("list", hcl);
      case "acl templated-policy read" -> new TemplatedPolicyCommand("read", hcl);
      case "acl templated-policy preview" -> new TemplatedPolicyCommand("preview", hcl);

      case "acl token create" -> new TokenCreate(hcl);
      case "acl token update" -> new TokenUpdate(hcl);
      case "acl token clone" -> new TokenClone();
      case "acl policy create" -> new PolicyWrite(true);
      case "acl policy update" -> new PolicyWrite(false);
      case "acl role create" -> new RoleWrite(true, hcl);
      case "acl role update" -> new RoleWrite(false, hcl);

      default -> generic(name);
    };
  }

  /// Returns one of the commands that exist for all kinds of entries, such as `acl role read`.
  public static Command generic(String name) {
    int last = name.lastIndexOf(' ');
    String word = name.substring("acl ".length(), last);
    AclKind kind = AclKind.valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    return switch (name.substring(last + 1)) {
      case "read" -> new AclRead(kind);
      case "delete" -> new AclDelete(kind);
      case "list" -> new AclList(kind);
      default -> throw new IllegalArgumentException("unknown command: " + name);
    };
  }
}
