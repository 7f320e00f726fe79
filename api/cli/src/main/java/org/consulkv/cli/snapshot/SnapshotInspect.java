package org.consulkv.cli.snapshot;

import java.io.FileInputStream;
import java.io.IOException;
import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.json.JsonObject;

/// `consul snapshot inspect`. Needs no agent.
public final class SnapshotInspect extends Command {
  private final StateReader reader;
  private final Flag format =
      flags.declare("format", FlagKind.STRING, "pretty", "Output format: pretty or json.");
  private final Flag kvDepth =
      flags.declare(
          "kvdepth",
          FlagKind.INT,
          "2",
          "With -kvdetails, the number of path segments to group keys by.");
  private final Flag kvDetails =
      flags.toggle("kvdetails", "Also prints the size of the keys by prefix.");
  private final Flag kvFilter =
      flags.string("kvfilter", "With -kvdetails, only keys that start with this prefix.");

  public SnapshotInspect(StateReader reader) {
    this.reader = reader;
  }

  @Override
  protected String usage() {
    return """
    Usage: consul snapshot inspect [options] FILE

      Prints the index of a snapshot, and the number and size of its records by type.

          $ consul snapshot inspect backup.snap
          $ consul snapshot inspect -kvdetails -kvdepth=3 -kvfilter=vault/ backup.snap
    """;
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (arguments.isEmpty() || arguments.get(0).isEmpty()) {
      return terminal.fail("Missing FILE argument");
    }
    if (arguments.size() > 1) {
      return terminal.fail("Too many arguments (expected 1, got " + arguments.size() + ")");
    }
    if (!format.text().equals("pretty") && !format.text().equals("json")) {
      return terminal.fail("Unknown format: " + format.text());
    }
    String file = arguments.get(0);
    SnapshotContents contents =
        new SnapshotContents(kvDetails.isOn(), (int) kvDepth.number(), kvFilter.text());
    JsonObject meta;
    try (FileInputStream in = open(file)) {
      meta = SnapshotFile.read(in, state -> reader.read(state, contents));
    } catch (OpenFailed e) {
      return terminal.fail("Error opening snapshot file: " + e.getMessage());
    } catch (IOException e) {
      return terminal.fail("Error reading snapshot: " + e.getMessage());
    }
    terminal.print(
        format.text().equals("json")
            ? InspectText.json(meta, contents)
            : InspectText.pretty(meta, contents));
    return ExitCode.OK;
  }

  private static FileInputStream open(String file) throws OpenFailed {
    try {
      return new FileInputStream(file);
    } catch (IOException e) {
      throw new OpenFailed(InputFiles.openError(file, e));
    }
  }

  private static final class OpenFailed extends IOException {
    private static final long serialVersionUID = 1L;

    OpenFailed(String message) {
      super(message);
    }
  }
}
