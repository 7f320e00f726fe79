package org.consulkv.cli.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.file.Pipes;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputData;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul snapshot save`. The file gets its final name only after it was verified.
public final class SnapshotSave extends ClientCommand {
  private final Flag appendFilename =
      flags.string(
          "append-filename",
          "LIST",
          "Adds the agent's version, dc, node or status to the name; comma-separated");
  private final Flag format =
      flags
          .string(
              "format",
              "FORMAT",
              "Either native, or for Consul: consul, or a release as in consul-1.7")
          .byDefault("native");
  private final Flag force =
      flags.toggle("force", "Saves for Consul even if keys lose their TTLs or health checks");

  public SnapshotSave() {
    super(RequestScope.DATACENTER, "Error saving snapshot");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul snapshot save [options] FILE",
        "Saves a backup of the cluster state to a file",
        """
        FILE is replaced only after the download was verified. It contains the secrets
        of all tokens, so only its owner may read it. With ACLs, you need a
        management token. If there is no leader, add -stale.
        """,
        "consul snapshot save backup.snap",
        "consul snapshot save -format=consul for-consul.snap");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String given = fileArgument(arguments);
    boolean forConsul = format.text().matches("consul(-1\\.[0-9]{1,2})?");
    if (!forConsul && !format.text().equals("native")) {
      return terminal.fail("Unknown format: " + format.text() + " (expected native or consul)");
    }
    Request request = client.get("/v1/snapshot");
    request.paramIf(forConsul && force.isOn(), "force", "true");
    Path file = Path.of(name(given, client));
    if (given.endsWith("/") || Files.isDirectory(file)) {
      return terminal.fail(failure() + ": " + given + " is a directory; add the name of a file");
    }
    boolean toPipe = Pipes.isPipe(file);
    String beside = toPipe ? TemporaryFile.directory() + "/consul-snapshot" : given;
    Path unverified = Path.of(beside + ".unverified." + Long.toHexString(System.nanoTime()));
    try (Progress progress = terminal.progress();
        Response response =
            send(forConsul ? request.param("format", format.text()) : request, progress)) {
      write(progress.reading("Downloading", response.body(), Progress.UNKNOWN), unverified);
      String index = verify(unverified, forConsul, progress);
      if (toPipe) {
        copy(unverified, file);
      } else {
        move(unverified, file);
      }
      String omitted = response.header("X-Consul-Snapshot-Omitted");
      if (!omitted.isEmpty()) {
        terminal.error("Warning: the snapshot omits\n  " + omitted.replace(" | ", "\n  "));
      }
      // The pipe may be standard output.
      Consumer<String> report = toPipe ? terminal::error : terminal::print;
      report.accept("Saved and verified snapshot to index " + index);
      return ExitCode.OK;
    } finally {
      delete(unverified);
    }
  }

  /// Inserts the facts of `-append-filename` before the extension, in a fixed order.
  private String name(String file, Client client) {
    if (appendFilename.text().isEmpty()) {
      return file;
    }
    List<String> facts = List.of("version", "dc", "node", "status");
    List<String> wanted = List.of(appendFilename.text().split(" *, *", -1));
    if (!facts.containsAll(wanted)) {
      throw new CommandError(
          "Invalid -append-filename: expected version, dc, node or status, separated by commas");
    }
    JsonObject self = client.get("/v1/agent/self").sendOk().object();
    var suffix = new StringBuilder();
    for (String fact : facts) {
      if (wanted.contains(fact)) {
        suffix.append('-').append(fact(fact, self).replaceAll("[/\\\\]", "_"));
      }
    }
    int dot = file.lastIndexOf('.');
    int at = dot > file.lastIndexOf('/') + 1 ? dot : file.length();
    return file.substring(0, at) + suffix + file.substring(at);
  }

  private static String fact(String name, JsonObject self) {
    return switch (name) {
      case "version" -> self.object("Config").text("Version");
      case "dc" -> self.object("Config").text("Datacenter");
      case "node" -> self.object("Config").text("NodeName");
      default ->
          self.object("Stats").object("consul").text("leader").equals("true")
              ? "leader"
              : "follower";
    };
  }

  private static Response send(Request request, Progress progress) {
    progress.step("Waiting for the snapshot");
    return request.sendOk();
  }

  /// A snapshot contains the secrets of all tokens.
  private static void write(InputStream body, Path file) {
    try (OutputStream out = DurableFiles.createSecret(file)) {
      body.transferTo(out);
    } catch (IOException e) {
      throw new CommandError("Error writing unverified snapshot file: " + FileErrors.describe(e));
    }
  }

  private String verify(Path file, boolean forConsul, Progress progress) {
    try (InputData data = InputData.ofFile(file.toString(), progress)) {
      JsonObject meta =
          SnapshotFile.read(progress.reading("Verifying", data.rewind(), data.size()), state -> {});
      if (forConsul && !SnapshotFile.hasConsulFormat(data.rewind())) {
        throw new CommandError(
            failure() + ": the server does not support -format=consul; upgrade it");
      }
      return meta.text("Index");
    } catch (IOException e) {
      throw new CommandError("Error verifying snapshot file: " + e.getMessage());
    }
  }

  private static void copy(Path verified, Path pipe) {
    try (OutputStream out = Files.newOutputStream(pipe, StandardOpenOption.APPEND)) {
      Files.copy(verified, out);
    } catch (IOException e) {
      throw new CommandError("Error writing " + pipe + ": " + FileErrors.describe(e));
    }
  }

  private static void move(Path unverified, Path file) {
    try {
      DurableFiles.move(unverified, file);
    } catch (IOException e) {
      throw new CommandError(
          "Error renaming " + unverified + " to " + file + ": " + e.getMessage());
    }
  }

  private static void delete(Path unverified) {
    try {
      Files.deleteIfExists(unverified);
    } catch (IOException e) {
      // The file remains, with a name that marks it as unverified.
    }
  }
}
