package org.consulkv.environment.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.net.Ascii;
import org.consulkv.ports.RandomSource;

/// The id of this node: the configured one, else the one in the data directory, else one derived
/// from the machine's id (if enabled), else a random one. It is always saved in the data directory.
public final class NodeId {
  private static final Pattern UUID_FORMAT =
      Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}");
  private static final Path MACHINE_ID = Path.of("/etc/machine-id");

  private NodeId() {}

  /// @param directory where to save it; empty in dev mode
  /// @param logging runs the calls that write log messages
  /// @throws AgentException if the saved id cannot be read or is not a UUID
  public static String of(
      NodeConfig config,
      Optional<DataDirectory> directory,
      RandomSource randomSource,
      Executor logging) {
    Optional<Path> file = directory.map(dir -> dir.path().resolve("node-id"));
    Optional<String> saved = file.flatMap(path -> read(path, logging));
    String id =
        config
            .id()
            .or(() -> saved)
            .or(() -> config.disableHostNodeId() ? Optional.empty() : ofMachine())
            .orElseGet(() -> randomSource.uuid().toString());
    if (!saved.equals(Optional.of(id))) {
      file.ifPresent(path -> write(path, id));
    }
    return id;
  }

  private static Optional<String> read(Path file, Executor logging) {
    try {
      return MirroredFile.of(file)
          .loggingOn(logging)
          .read(text -> {
            String id = Ascii.lower(text.strip());
            if (!UUID_FORMAT.matcher(id).matches()) {
              throw new AgentException(
                  "the node id in "
                      + file
                      + " is not a UUID; restore the file, or delete it to join as"
                      + " a new node");
            }
            return id;
          });
    } catch (IOException e) {
      throw new AgentException("reading the node id in " + file + ": " + e.getMessage(), e);
    }
  }

  /// Synced, because the log identifies its members by this id.
  private static void write(Path file, String id) {
    try {
      MirroredFile.of(file).write(id);
    } catch (IOException e) {
      throw new AgentException("writing the node id to " + file + ": " + e.getMessage(), e);
    }
  }

  /// An id that is the same for all agents on this machine.
  private static Optional<String> ofMachine() {
    try {
      String machine = Files.readString(MACHINE_ID).strip();
      return machine.isEmpty()
          ? Optional.empty()
          : Optional.of(
              UUID.nameUUIDFromBytes(("consul-kv " + machine).getBytes(UTF_8)).toString());
    } catch (IOException _) {
      return Optional.empty(); // not on this system
    }
  }
}
