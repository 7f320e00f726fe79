package org.consulkv.cli.completion;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;

/// `consul completion install` and `uninstall`. Files are changed in place and byte for byte, which
/// keeps their links, owner, mode and encoding.
public final class CompletionInstall extends Command {
  private final boolean installs;

  public CompletionInstall(boolean installs) {
    this.installs = installs;
  }

  @Override
  public CommandHelp describe() {
    if (installs) {
      return new CommandHelp(
          "consul completion install",
          "Enables completion in every new shell",
          """
          Appends one line to ~/.bashrc and to ~/.zshrc, if the file exists and lacks that
          line. The line needs consul on the PATH. A "complete -C" line that Consul has
          installed works with this program too.
          """,
          "consul completion install");
    }
    return new CommandHelp(
        "consul completion uninstall",
        "Disables completion in new shells",
        "Removes the line that \"consul completion install\" added to each file.",
        "consul completion uninstall");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    String home = terminal.environment("HOME");
    if (home.isEmpty()) {
      return terminal.fail("Error: HOME is not set");
    }
    boolean found = false;
    for (Shell shell : Shell.values()) {
      Path file = Path.of(home, shell.startupFile());
      if (Files.exists(file)) {
        found = true;
        String line = "if command -v consul >/dev/null; then " + shell.activation() + "; fi";
        terminal.print((change(file, line) ? "Changed " : "Nothing to change in ") + file);
      }
    }
    if (installs && !found) {
      return terminal.fail("Error: " + home + " has neither .bashrc nor .zshrc; create one first");
    }
    return ExitCode.OK;
  }

  /// @return false if the file was already as requested
  private boolean change(Path file, String line) {
    try {
      String text = Files.readString(file, ISO_8859_1);
      String without = text.replaceAll("(?md)^" + Pattern.quote(line) + "$\n?", "");
      boolean installed = !without.equals(text);
      if (installed == installs) {
        return false;
      }
      if (installs) {
        String separator = text.isEmpty() || text.endsWith("\n") ? "" : "\n";
        Files.writeString(file, separator + line + "\n", StandardOpenOption.APPEND);
      } else {
        shorten(file, without.getBytes(ISO_8859_1));
      }
      return true;
    } catch (IOException e) {
      throw new CommandError("Error changing " + file + ": " + FileErrors.describe(e));
    }
  }

  /// Overwrites before it truncates: on a full disk, a file that was emptied first would stay
  /// empty.
  private static void shorten(Path file, byte[] content) throws IOException {
    try (var open = new RandomAccessFile(file.toFile(), "rw")) {
      open.write(content);
      open.setLength(content.length);
    }
  }
}
