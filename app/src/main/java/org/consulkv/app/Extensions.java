package org.consulkv.app;

import java.util.List;
import org.consulkv.autojoin.AutoJoinExtension;
import org.consulkv.cli.CommandExtension;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.interop.InteropExtension;
import org.consulkv.interop.migrate.MigrateCommands;
import org.consulkv.login.LoginCommands;
import org.consulkv.login.LoginExtension;
import org.consulkv.mesh.MeshCommands;
import org.consulkv.mesh.MeshExtension;
import org.consulkv.runtime.Extension;

/// The extensions of the distribution, which always contains all of them.
final class Extensions {
  private Extensions() {}

  /// Creates those of one agent. An extension comes after the ones that it uses.
  static List<Extension> ofAgent() {
    return List.of(
        new MeshExtension(), new AutoJoinExtension(), new LoginExtension(), new InteropExtension());
  }

  static List<CommandExtension> ofCommandLine() {
    return List.of(new MeshCommands(), new LoginCommands(), new MigrateCommands());
  }

  /// Returns the configuration after the extensions have validated their settings.
  ///
  /// @throws org.consulkv.config.source.ConfigException if one is invalid
  static LoadedConfig checked(LoadedConfig loaded) {
    ofAgent().forEach(extension -> extension.check(loaded.config()));
    return loaded;
  }
}
