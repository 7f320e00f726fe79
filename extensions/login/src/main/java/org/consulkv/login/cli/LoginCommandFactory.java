package org.consulkv.login.cli;

import org.consulkv.cli.acl.AclCommands;
import org.consulkv.cli.command.Command;

/// Creates the commands of this package by name.
public final class LoginCommandFactory {
  private LoginCommandFactory() {}

  public static Command create(String name) {
    return switch (name) {
      case "login" -> new Login();
      case "logout" -> new Logout();
      case "acl auth-method create" -> new AuthMethodWrite(true);
      case "acl auth-method update" -> new AuthMethodWrite(false);
      case "acl binding-rule create" -> new BindingRuleWrite(true);
      case "acl binding-rule update" -> new BindingRuleWrite(false);
      default -> AclCommands.generic(name);
    };
  }
}
