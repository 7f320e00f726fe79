package org.consulkv.app;

import java.util.List;
import org.consulkv.autojoin.AutoJoinExtension;
import org.consulkv.cli.CommandExtension;
import org.consulkv.interop.InteropExtension;
import org.consulkv.interop.migrate.MigrateCommands;
import org.consulkv.login.LoginCommands;
import org.consulkv.login.LoginExtension;
import org.consulkv.runtime.Extension;

/// The extensions of the distribution, which always contains all of them.
final class Extensions {
  private Extensions() {}

  /// Creates those of one agent. An extension comes after the ones that it uses.
  static List<Extension> ofAgent() {
    return List.of(new AutoJoinExtension(), new LoginExtension(), new InteropExtension());
  }

  static List<CommandExtension> ofCommandLine() {
    return List.of(new LoginCommands(), new MigrateCommands());
  }
}
