package org.consulkv.cli.operator;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonWriter;

/// `consul operator raft recover`: writes the file that lets a stopped server continue after most
/// servers are permanently lost. Without `-write` it only prints what it would do.
public final class RaftRecover extends Command {
  private static final Pattern PEER =
      Pattern.compile(
          "(?<id>[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12})"
              + "@(?<address>.+:[0-9]{1,5})");

  private final Flag dataDir =
      flags.string("data-dir", "The data directory of the server, which must be stopped.");
  private final Flag peers =
      flags.declare(
          "peer",
          FlagKind.LIST,
          "",
          "A server of the recovered cluster, as ID@IP:PORT. May be repeated. By default, only the"
              + " server of this data directory.");
  private final Flag address =
      flags.declare(
          "address",
          FlagKind.STRING,
          "127.0.0.1:8300",
          "The `ip:port` of this server's server port, if no -peer is given. Servers correct it"
              + " when they connect to each other.");
  private final Flag write =
      flags.toggle("write", "Writes the file. Without this flag, nothing is changed.");

  private final StoppedServer server;

  public RaftRecover(StoppedServer server) {
    this.server = server;
  }

  @Override
  protected String usage() {
    return """
    Usage: consul operator raft recover -data-dir=DIR [options]

      Recovers a cluster after most of its servers were permanently lost. If one of the
      lost servers can be repaired, do that instead: afterwards it cannot join with its
      old data any more.

      Back up the data directories first. Stop all remaining servers, run this command
      on each of them with the same list of servers, and start them again. The log of the
      new leader counts as committed. Writes that only lost servers had are lost.

      The command prints the last entry of this server's log. To continue with only one
      server, choose the one with the highest term and, among those, the highest index.
      If all remaining servers continue, this is not necessary.

          $ consul operator raft recover -data-dir=/var/lib/consul -write
    """;
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (dataDir.text().isEmpty()) {
      return terminal.fail("Error recovering: -data-dir is required");
    }
    Path directory = Path.of(dataDir.text());
    try {
      String id = ownId(directory);
      requireStopped(directory);
      List<JsonObject> servers = servers(id);
      String file = JsonWriter.indented(servers, "  ");
      Path target = directory.resolve("raft").resolve("peers.json");
      terminal.print("This server is " + id + ".");
      terminal.print(describeLog(directory.resolve("raft")));
      terminal.print("After its next start, the cluster consists of these servers:\n\n" + file);
      if (!write.isOn()) {
        terminal.print("\nNothing was changed. With -write, this is written to " + target + ".");
        return ExitCode.OK;
      }
      server.write(target, file + "\n");
      terminal.print("\nWritten to " + target + ". Start the server now.");
      return ExitCode.OK;
    } catch (RecoveryError problem) {
      return terminal.fail("Error recovering: " + problem.getMessage());
    } catch (IOException e) {
      return terminal.fail("Error recovering: " + e);
    }
  }

  /// An error that prevents the recovery. Nothing was changed.
  private static final class RecoveryError extends Exception {
    RecoveryError(String message) {
      super(message, null, false, false);
    }
  }

  private static String ownId(Path directory) throws RecoveryError, IOException {
    Path file = directory.resolve("node-id");
    if (!Files.isDirectory(directory.resolve("raft")) || !Files.exists(file)) {
      throw new RecoveryError(directory + " is not the data directory of a server");
    }
    return Files.readString(file).strip();
  }

  private String describeLog(Path raft) throws IOException {
    return server
        .lastEntry(raft)
        .map(last ->
            "The last entry of its log has index "
                + last.index()
                + " and term "
                + last.term()
                + ".")
        .orElse("Its log is empty: a cluster that continues with it has lost all data.");
  }

  private static void requireStopped(Path directory) throws RecoveryError, IOException {
    try (FileChannel lock =
            FileChannel.open(
                directory.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock held = lock.tryLock()) {
      if (held == null) {
        throw inUse(directory);
      }
    } catch (OverlappingFileLockException e) { // an agent in this process
      throw inUse(directory);
    }
  }

  private static RecoveryError inUse(Path directory) {
    return new RecoveryError("an agent is using " + directory + "; stop it first");
  }

  private List<JsonObject> servers(String own) throws RecoveryError {
    List<JsonObject> servers = new ArrayList<>();
    if (peers.all().isEmpty()) {
      servers.add(server(own, address.text()));
    }
    for (String peer : peers.all()) {
      var parts =
          Optional.of(PEER.matcher(peer))
              .filter(java.util.regex.Matcher::matches)
              .orElseThrow(
                  () -> new RecoveryError("-peer must be ID@IP:PORT, not \"" + peer + "\""));
      servers.add(server(parts.group("id"), parts.group("address")));
    }
    if (servers.stream().noneMatch(server -> server.text("id").equals(own))) {
      throw new RecoveryError("this server (" + own + ") is not in the list of servers");
    }
    return servers;
  }

  private static JsonObject server(String id, String address) {
    JsonObject server = new JsonObject();
    server.put("id", id);
    server.put("address", address);
    server.put("non_voter", false);
    return server;
  }
}
