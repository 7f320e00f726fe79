package org.consulkv.simulator.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.simulator.driver.Calls;
import org.consulkv.simulator.log.LogEvent;
import org.consulkv.simulator.log.LogGroup;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.machine.World;

/// The nodes of one datacenter. Workloads reach them through HTTP; faults and judges may look
/// inside.
///
/// Threading: confined to the simulation's thread.
public final class SimulatedCluster implements AutoCloseable {
  static final int SERVER_PORT = 8300;

  /// Syncing a file costs nothing there.
  private static final Path MEMORY_FILE_SYSTEM = Path.of("/dev/shm");

  private final World world;
  private final ClusterSettings settings;
  private final Path directory;
  private final String managementToken;
  private final Calls calls = new Calls();
  private final LogGroup logs;
  private final List<Node> nodes;
  private final Map<String, Node> byId = new HashMap<>();
  private final List<Node> guests = new ArrayList<>();
  private long restoreIndex;

  /// Creates the nodes, and starts none.
  public SimulatedCluster(World world, ClusterSettings settings) {
    this.world = world;
    this.settings = settings;
    directory = createDirectory();
    managementToken = settings.acl() ? world.random().uuid().toString() : "";
    world.situations().expect(LogEvent.values());
    logs = new LogGroup(settings.log(), this::sendToLog, (_, event) -> world.reached(event));
    nodes =
        Stream.concat(
                IntStream.rangeClosed(1, settings.servers())
                    .mapToObj(i -> new Node(this, "server" + i, true)),
                IntStream.rangeClosed(1, settings.clients())
                    .mapToObj(i -> new Node(this, "client" + i, false)))
            .toList();
    nodes.forEach(node -> byId.put(node.id(), node));
    calls.observe(new CallTracer(this));
  }

  private static Path createDirectory() {
    try {
      Path parent =
          Files.isWritable(MEMORY_FILE_SYSTEM)
              ? MEMORY_FILE_SYSTEM
              : Path.of(System.getProperty("java.io.tmpdir"));
      // Messages may name its files, so the name has a constant length.
      return Files.createDirectory(parent.resolve("simulator-" + UUID.randomUUID()));
    } catch (IOException e) {
      throw new UncheckedIOException("failed to create the data directories", e);
    }
  }

  private void sendToLog(String from, String to, Runnable delivery) {
    Host sender = Objects.requireNonNull(byId.get(from)).host();
    var port =
        new InetSocketAddress(Objects.requireNonNull(byId.get(to)).host().address(), SERVER_PORT);
    world.network().sendPacket(sender, port, RpcMethods.class, _ -> delivery.run());
  }

  public World world() {
    return world;
  }

  public ClusterSettings settings() {
    return settings;
  }

  /// The servers, and then the client agents.
  public List<Node> nodes() {
    return nodes;
  }

  public List<Node> servers() {
    return nodes.subList(0, settings.servers());
  }

  public List<Node> clients() {
    return nodes.subList(settings.servers(), nodes.size());
  }

  /// Creates a client agent that a workload starts and ends itself. It is none of the [#nodes], so
  /// faults and callers do not choose it. Guests with the same ID have the same data directory.
  public Node addGuest(String name, String id, Host host, String agentToken) {
    guests.add(new Node(this, name, id, host, agentToken));
    return guests.getLast();
  }

  /// The server that leads in the highest term, as far as it knows.
  public Optional<Node> leader() {
    return servers().stream()
        .filter(node -> node.server().filter(Server::leads).isPresent())
        .max(Comparator.comparingLong(node -> node.server().orElseThrow().status().term()));
  }

  /// The index of the latest restore that any server has applied; 0 before the first. An operation
  /// that starts and ends with the same value has seen only the history after that restore.
  public long restoreIndex() {
    servers().forEach(node -> node.server().ifPresent(this::noteRestores));
    return restoreIndex;
  }

  void noteRestores(Server server) {
    restoreIndex = Math.max(restoreIndex, server.store().snapshot().restoreIndex());
  }

  /// Empty without access control.
  public String managementToken() {
    return managementToken;
  }

  public Calls calls() {
    return calls;
  }

  public LogGroup logs() {
    return logs;
  }

  Path directory() {
    return directory;
  }

  /// Ends all agents, and deletes their files.
  @Override
  public void close() {
    nodes.forEach(node -> node.host().cutPower());
    guests.forEach(node -> node.host().cutPower());
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList().reversed()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("failed to delete " + directory, e);
    }
  }
}
