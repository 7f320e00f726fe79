package org.consulkv.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The sources of a configuration. Later ones take precedence: defaults, files, fragments, flags.
///
/// @param files files and directories in the order given
/// @param format `hcl` or `json` for all files, whatever their extension
/// @param fragments the values of `-hcl`
/// @param flags the flags that set a configuration key
public record ConfigInput(
    boolean dev,
    List<Path> files,
    Optional<String> format,
    List<String> fragments,
    List<FlagValue> flags) {

  public ConfigInput {
    files = List.copyOf(files);
    fragments = List.copyOf(fragments);
    flags = List.copyOf(flags);
  }

  /// Files without flags, as `consul validate` checks them.
  public static ConfigInput ofFiles(List<Path> files, Optional<String> format) {
    return new ConfigInput(false, files, format, List.of(), List.of());
  }

  /// One flag of `consul agent` with its value.
  ///
  /// @param name without dashes, such as `http-port`
  /// @param value `true` for a boolean flag without a value
  public record FlagValue(String name, String value) {}
}
