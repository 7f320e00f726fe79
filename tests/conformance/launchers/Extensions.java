package org.consulkv.app;

import java.util.List;
import org.consulkv.cli.CommandExtension;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.runtime.Extension;

/// Replaces the distribution's list of extensions in the suite `core`.
final class Extensions {
  private Extensions() {}

  static List<Extension> ofAgent() {
    return List.of();
  }

  static List<CommandExtension> ofCommandLine() {
    return List.of();
  }

  static LoadedConfig checked(LoadedConfig loaded) {
    return loaded;
  }
}
