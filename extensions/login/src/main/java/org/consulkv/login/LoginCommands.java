package org.consulkv.login;

import java.util.List;
import java.util.Map;
import org.consulkv.cli.CommandExtension;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.command.Command;
import org.consulkv.login.cli.LoginCommandFactory;

/// Adds `consul login`, `consul logout`, and the commands for auth methods and binding rules.
public final class LoginCommands implements CommandExtension {
  @Override
  public List<String> names() {
    return List.of(
        "acl auth-method create",
        "acl auth-method delete",
        "acl auth-method list",
        "acl auth-method read",
        "acl auth-method update",
        "acl binding-rule create",
        "acl binding-rule delete",
        "acl binding-rule list",
        "acl binding-rule read",
        "acl binding-rule update",
        "login",
        "logout");
  }

  @Override
  public Command create(String name, AgentRuntime agent) {
    return LoginCommandFactory.create(name);
  }

  @Override
  public Map<String, String> groups() {
    return Map.of(
        "acl auth-method", "Manages auth methods, which verify the identity in a login",
        "acl binding-rule", "Manages binding rules, which give permissions to logins");
  }
}
