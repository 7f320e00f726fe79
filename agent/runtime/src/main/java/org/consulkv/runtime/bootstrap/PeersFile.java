package org.consulkv.runtime.bootstrap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.TextFiles;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.LogStatus.Peer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// `raft/peers.json` in the data directory: the members of the Raft group after most servers were
/// lost permanently. It is a list of objects with `id`, `address` and `non_voter`, which is read
/// once at start-up and then deleted.
///
/// Threading: used by the thread that starts the agent.
public final class PeersFile {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");
  private static final JsonFactory JSON = new JsonFactory();

  private final Path path;

  private PeersFile(Path path) {
    this.path = path;
  }

  /// @param raft the directory of the log
  public static PeersFile in(Path raft) {
    return new PeersFile(raft.resolve("peers.json"));
  }

  /// Replaces the members of a log.
  @FunctionalInterface
  public interface Recovery {
    /// @throws IllegalArgumentException if the members cannot form a cluster
    /// @throws IOException if the log cannot be changed
    void with(List<Peer> members) throws IOException;
  }

  /// Recovers with the members in the file, if it exists, and deletes it.
  ///
  /// @throws AgentException if the file is malformed or the log cannot be changed; both are
  ///   unchanged then
  public void apply(Recovery recovery) {
    if (!Files.exists(path)) {
      return;
    }
    try {
      List<Peer> members = read();
      recovery.with(members);
      LOG.atWarn()
          .addKeyValue("file", path)
          .addKeyValue("servers", members.size())
          .log("recovered the Raft group with the servers in peers.json");
      DurableFiles.delete(path); // durable, or a power failure could bring it back
    } catch (IOException | JacksonException | IllegalArgumentException e) {
      throw new AgentException(
          "Failed to start Consul server: Failed to start Raft: recovery failed to parse or apply "
              + path
              + ": "
              + e.getMessage(),
          e);
    }
  }

  private List<Peer> read() throws IOException {
    List<Peer> members = new ArrayList<>();
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), TextFiles.read(path))) {
      if (json.nextToken() != JsonToken.START_ARRAY) {
        throw new IOException("expected a list of servers");
      }
      while (json.nextToken() == JsonToken.START_OBJECT) {
        members.add(member(json));
      }
      if (json.currentToken() != JsonToken.END_ARRAY || json.nextToken() != null) {
        throw new IOException("expected only a list of servers");
      }
    }
    return members;
  }

  private static Peer member(JsonParser json) throws IOException {
    String id = "";
    String address = "";
    boolean voter = true;
    while (json.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = json.currentName();
      json.nextToken();
      switch (name) {
        case "id" -> id = json.getString();
        case "address" -> address = json.getString();
        case "non_voter" -> voter = !json.getBooleanValue();
        default ->
            throw new IOException(
                "unknown field '" + name + "'; expected id, address or non_voter");
      }
    }
    if (id.isEmpty() || address.isEmpty()) {
      throw new IOException("a server needs the fields 'id' and 'address'");
    }
    return new Peer(id, address, voter);
  }
}
