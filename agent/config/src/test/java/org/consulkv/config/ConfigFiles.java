package org.consulkv.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.ConfigLoader.LoadedConfig;

/// Writes configuration files for tests.
public final class ConfigFiles {
  private final Path folder;

  public ConfigFiles(Path folder) {
    this.folder = folder;
  }

  public Path write(String name, String text) {
    try {
      Path file = folder.resolve(name);
      Files.createDirectories(file.resolveSibling("."));
      return Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Validates a configuration file with this text, to which a data directory is added.
  public AgentConfig check(String name, String text) {
    return load(name, text).config();
  }

  public LoadedConfig load(String name, String text) {
    Path base = write("base.hcl", "data_dir = \"/tmp/consul-kv-no-such\" node_name = \"n\"");
    return ConfigLoader.check(
        ConfigInput.ofFiles(List.of(base, write(name, text)), Optional.empty()));
  }
}
