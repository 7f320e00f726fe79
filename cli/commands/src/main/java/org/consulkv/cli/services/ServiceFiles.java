package org.consulkv.cli.services;

import java.io.File;
import java.util.List;
import java.util.function.Consumer;
import org.consulkv.process.CommandError;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.json.JsonObject;

/// Reads the services in configuration files. `app` implements it with the agent's reader, on which
/// the command line must not depend.
@FunctionalInterface
public interface ServiceFiles {
  /// Returns the requests that register the services of a file or a directory.
  ///
  /// @param warnings receives what the requests leave out
  /// @throws CommandError if the files are invalid, or have no service block
  List<JsonObject> read(String path, Consumer<String> warnings);

  /// Like [#read(String, Consumer)], for an argument that may be meant as a name.
  ///
  /// @param option the hint for a missing file, up to the name
  default List<JsonObject> read(String path, String option, Consumer<String> warnings) {
    if (!path.matches(".*[.](hcl|json)|.*/.*") && !new File(path).exists()) {
      throw new CommandError(
          "Error: config: Open failed on "
              + path
              + ". open "
              + path
              + ": no such file or directory",
          List.of(option + ShellWords.quote(path)));
    }
    return read(path, warnings);
  }
}
