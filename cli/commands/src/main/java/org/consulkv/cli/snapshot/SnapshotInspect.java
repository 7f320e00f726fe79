package org.consulkv.cli.snapshot;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul snapshot inspect`. Needs no agent.
public final class SnapshotInspect extends Command {
  private final StateReader reader;
  private final OutputFormat format = outputFormat();
  private final Flag kvDepth =
      flags.integer("kvdepth", "2", "With -kvdetails, groups keys by their first N levels");
  private final Flag kvDetails =
      flags.toggle("kvdetails", "Adds the number and size of keys by prefix");
  private final Flag kvFilter =
      flags.string("kvfilter", "PREFIX", "With -kvdetails, counts only keys under this prefix");

  public SnapshotInspect(StateReader reader) {
    this.reader = reader;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul snapshot inspect [options] FILE",
        "Verifies a snapshot and summarizes its contents",
        """
        Prints the snapshot's index and term, and a table with the count and bytes of
        each record type. The command needs no agent.
        """,
        "consul snapshot inspect -kvdetails -kvdepth=1 backup.snap");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    String file = fileArgument(arguments);
    SnapshotContents contents =
        new SnapshotContents(kvDetails.isOn(), (int) kvDepth.number(), kvFilter.text());
    JsonObject meta;
    try (Progress progress = terminal.progress();
        FileInputStream in = new FileInputStream(file)) {
      InputStream archive = progress.reading("Reading", in, new File(file).length());
      meta = SnapshotFile.read(archive, state -> reader.read(state, contents));
    } catch (FileNotFoundException e) {
      return terminal.fail("Error opening snapshot file: " + InputFiles.openError(file, e));
    } catch (IOException e) {
      throw new CommandError("Error reading snapshot: " + e.getMessage(), SnapshotFile.hints(e));
    }
    if (format.isJson()) {
      InspectText.printJson(meta, contents, terminal);
    } else {
      InspectText.printPretty(meta, contents, terminal);
    }
    return ExitCode.OK;
  }
}
