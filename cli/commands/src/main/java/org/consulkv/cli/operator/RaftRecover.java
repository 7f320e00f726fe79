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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;

/// `consul operator raft recover`: writes the file that lets a stopped server continue after most
/// servers are permanently lost. Without `-write` it only prints what it would do.
public final class RaftRecover extends Command {
  private static final Pattern PEER =
      Pattern.compile(
          "(?<id>[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12})"
              + "@(?<address>.+:[0-9]{1,5})");

  private final Flag dataDir =
      flags.string("data-dir", "DIR", "Data directory of the stopped server; required");
  private final Flag peers =
      flags.list("peer", "ID@HOST:PORT", "Node ID and server address of a survivor");
  private final Flag address =
      flags
          .string("address", "HOST:PORT", "Server address of this server; no effect with -peer")
          .byDefault("127.0.0.1:8300");
  private final Flag write = flags.toggle("write", "Writes the file instead of only showing it");

  private final StoppedServer server;

  public RaftRecover(StoppedServer server) {
    this.server = server;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator raft recover -data-dir=DIR [options]",
        "Prepares a stopped server for recovery from quorum loss",
        """
        Use it only if most servers are permanently lost: writes that the survivors had
        not received are lost too. Stop all survivors first.

        The command prints the server's ID, its last log entry and the new list of
        servers. With -write it saves that list as raft/peers.json, which the server
        applies at its next start. Without -peer, the list has only this server.
        Otherwise give every survivor the same list, which must include itself.
        """,
        "consul operator raft recover -data-dir=/opt/consul -address=10.0.0.1:8300 -write");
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
      terminal.printText(describeLog(directory.resolve("raft")));
      server
          .logDamage(directory.resolve("raft"))
          .ifPresent(damage -> terminal.print("Warning: its log is corrupt (" + damage + ")."));
      terminal.print(
          "Acknowledged writes are permanently lost if only unlisted servers have them intact. If a"
              + " server logs that it waits for other voters, start those instead.");
      terminal.printText("After its next start, the cluster consists of these servers:\n\n" + file);
      if (!write.isOn()) {
        terminal.printText(
            "\nNothing was changed. With -write, this is written to " + target + ".");
        return ExitCode.OK;
      }
      server.write(target, file + "\n");
      terminal.printText("\nWritten to " + target + ". Start the server now.");
      return ExitCode.OK;

    } catch (IOException e) {
      return terminal.fail("Error recovering: " + FileErrors.describe(e));
    }
  }

  private static String ownId(Path directory) throws IOException {
    Path file = directory.resolve("node-id");
    if (!Files.isDirectory(directory.resolve("raft")) || !Files.exists(file)) {
      throw failure(directory + " is not the data directory of a server");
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

  private static void requireStopped(Path directory) throws IOException {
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

  private static CommandError inUse(Path directory) {
    return failure("an agent is using " + directory + "; stop it first");
  }

  private List<JsonObject> servers(String own) {
    List<JsonObject> servers = new ArrayList<>();
    if (peers.all().isEmpty()) {
      servers.add(server(own, address.text()));
    }
    for (String peer : peers.all()) {
      Matcher parts = PEER.matcher(peer);
      if (!parts.matches()) {
        throw failure("-peer must be ID@IP:PORT, not \"" + peer + "\"");
      }
      servers.add(server(parts.group("id"), parts.group("address")));
    }
    if (servers.stream().noneMatch(server -> server.text("id").equals(own))) {
      throw failure("this server (" + own + ") is not in the list of servers");
    }
    return servers;
  }

  private static JsonObject server(String id, String address) {
    return new JsonObject().put("id", id).put("address", address).put("non_voter", false);
  }

  private static CommandError failure(String reason) {
    return new CommandError("Error recovering: " + reason);
  }
}
