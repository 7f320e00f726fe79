package org.consulkv.cli.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputData;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.SafetySnapshotNote;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;

/// `consul snapshot restore`.
public final class SnapshotRestore extends ClientCommand {
  private final StateReader reader;
  private final Flag dryRun =
      flags.toggle("dry-run", "Only checks the file, without contacting an agent");
  private final Flag force =
      flags.toggle("force", "Restores the snapshot even if that could widen access");
  private final Flag allowNoUndo = SafetySnapshotNote.declareOverride(flags);

  public SnapshotRestore(StateReader reader) {
    super(RequestScope.DATACENTER, "Error restoring snapshot");
    this.reader = reader;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul snapshot restore [options] FILE",
        "Restores the cluster state from a snapshot",
        """
        This undoes all changes since the snapshot. The leader first saves the present
        state, and the command says how to go back to it. If the leader cannot save it,
        nothing is restored. With ACLs, you need a management token.

        A cluster that allows access by default refuses the snapshot of one that denies
        it, unless it is a -dev agent on the loopback address.

        FILE may also be a Consul snapshot. The command then reports what it imports
        and omits, and stops if an omission could widen access.
        """,
        "consul snapshot restore -dry-run backup.snap",
        "consul snapshot restore backup.snap");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String file = fileArgument(arguments);
    SafetySnapshotNote note;
    try (Progress progress = terminal.progress();
        InputData data = InputData.ofFile(file, progress)) {
      boolean ofConsul = SnapshotFile.hasConsulFormat(data.rewind());
      if (ofConsul || dryRun.isOn()) {
        verify(data, ofConsul, terminal, progress);
      }
      if (dryRun.isOn()) {
        terminal.print("Dry run: the snapshot is valid, nothing was changed");
        return ExitCode.OK;
      }
      Request request = client.put("/v1/snapshot");
      request.paramIf(force.isOn(), "force", "true");
      long bytes = data.size();
      Supplier<InputStream> upload =
          () -> {
            InputStream in = progress.reading("Uploading", data.rewind(), bytes);
            progress.then("Restoring");
            return in;
          };
      try {
        note = SafetySnapshotNote.send(request.body(upload, bytes), allowNoUndo, failure());
      } catch (ClientError e) {
        throw e.kind() == FailureKind.REFUSED
            ? new CommandError(failure() + ": " + e.text(), damageHints(data))
            : e;
      }
    } catch (IOException e) {
      return terminal.fail("Error opening snapshot file: " + InputFiles.openError(file, e));
    }
    terminal.print("Restored snapshot");
    note.printAfterRestore(terminal);
    return ExitCode.OK;
  }

  private void verify(InputData data, boolean ofConsul, Terminal terminal, Progress progress) {
    List<ImportReport> reports = new ArrayList<>();
    try {
      var _ =
          SnapshotFile.read(
              progress.reading("Verifying", data.rewind(), data.size()),
              state -> {
                if (ofConsul) {
                  reports.add(reader.preview(state));
                } else {
                  reader.read(state, (_, _, _) -> {});
                }
              },
              dryRun.isOn());
    } catch (IOException e) {
      throw new CommandError(failure() + ": " + e.getMessage(), SnapshotFile.hints(e));
    }
    for (ImportReport report : reports) {
      report.print(terminal);
      if (!force.isOn() && !report.lostProtections().isEmpty()) {
        throw new CommandError(
            failure()
                + ": these unsupported settings or names may restrict access. Change them in"
                + " Consul, or use -force to restore without them:\n"
                + "  "
                + String.join("\n  ", report.lostProtections()));
      }
    }
  }

  /// Reads a file that the server has refused, to find out whether it is damaged.
  private static List<String> damageHints(InputData data) {
    try {
      var _ = SnapshotFile.read(data.rewind(), _ -> {}, false);
      return List.of();
    } catch (IOException e) {
      return SnapshotFile.hints(e);
    }
  }
}
