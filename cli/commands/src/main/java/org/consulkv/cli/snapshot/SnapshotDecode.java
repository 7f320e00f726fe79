package org.consulkv.cli.snapshot;

import java.io.BufferedOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputData;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;

/// `consul snapshot decode`. Needs no agent.
public final class SnapshotDecode extends Command {
  private final StateReader reader;

  public SnapshotDecode(StateReader reader) {
    this.reader = reader;
    acceptJsonFormat();
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul snapshot decode [options] FILE",
        "Prints the records of a snapshot as JSON",
        """
        Each line is an object with the fields Type and Data; the first one describes
        the snapshot. The output contains the secrets of all tokens. A native snapshot
        is loaded into memory and printed as with "snapshot save -format=consul"; a
        warning lists what that omits. The command needs no agent.
        """,
        "consul snapshot decode backup.snap");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    String file = fileArgument(arguments);
    List<String> omitted = new ArrayList<>();
    try (InputData data = open(file, terminal)) {
      // The first pass verifies the file, so that nothing of a damaged one is printed.
      JsonObject meta = SnapshotFile.read(data.rewind(), state -> {});
      terminal.printData(
          JsonWriter.compact(new JsonObject().put("Data", meta).put("Type", "SnapshotHeader")));
      var out = new BufferedOutputStream(terminal.dataLines());
      var _ = SnapshotFile.read(data.rewind(), state -> omitted.addAll(reader.print(state, out)));
      out.flush();
    } catch (FileNotFoundException e) {
      return terminal.fail("Error opening snapshot file: " + InputFiles.openError(file, e));
    } catch (IOException e) {
      throw new CommandError("Error reading snapshot: " + e.getMessage(), SnapshotFile.hints(e));
    }
    if (!omitted.isEmpty()) {
      terminal.error("Warning: the output omits\n  " + String.join("\n  ", omitted));
    }
    return ExitCode.OK;
  }

  private static InputData open(String file, Terminal terminal) throws IOException {
    try (Progress progress = terminal.progress()) {
      return InputData.ofFile(file, progress);
    }
  }
}
