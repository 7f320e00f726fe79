package org.consulkv.cli.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.base.file.Pipes;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.CommandError;

/// Checks the file for a new secret before that is created. The file may have the only copy of
/// another secret, so a command replaces it only with `-replace`.
public final class SecretFile {
  private final Flag replace;

  /// @param name how the help refers to the file
  public SecretFile(FlagSet flags, String name) {
    replace = flags.toggle("replace", "Replaces " + name + " if it exists and is not empty");
  }

  /// Whether the user has allowed to replace the file.
  public boolean mayBeReplaced() {
    return replace.isOn();
  }

  /// @throws CommandError if the file cannot be written, or must not be
  public void requireUsable(Path file) {
    if (Pipes.isPipe(file)) {
      return;
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || Files.isDirectory(file)) {
      throw new CommandError("Error! Nothing was created: the secret needs the name of a file");
    } else if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw new CommandError(
          "Error! Nothing was created: cannot write to the directory " + directory);
    } else if (isProtected(file)) {
      throw new CommandError(
          "Error! Nothing was created: " + file + " exists, and may have another secret",
          List.of("Name another file, or add -replace."));
    }
  }

  /// Whether writing the file would destroy its content unasked.
  public boolean isProtected(Path file) {
    return !replace.isOn() && !Pipes.isPipe(file) && file.toFile().length() > 0;
  }
}
