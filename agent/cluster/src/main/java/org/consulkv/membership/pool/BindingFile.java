package org.consulkv.membership.pool;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.config.cluster.JoinConfig;
import org.consulkv.gossip.swim.Address;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `serf/cluster`, in which a client agent keeps its [ClusterBinding]. Each line is a word
/// and a value. Lines with unknown words are skipped.
///
/// Threading: thread-safe. Its lock is held while it writes.
final class BindingFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final Optional<Path> path;
  private final Executor mayBlock;
  private final AtomicReference<@Nullable Content> unsaved = new AtomicReference<>();
  private boolean closed;

  /// @param cluster empty if the agent has none
  /// @param joins the [#fingerprints] of the settings with which it has joined its cluster
  /// @param others the clusters that it has met while its own was running
  record Content(String cluster, Set<String> joins, List<Server> servers, List<String> others) {}

  /// A server with its gossip address.
  record Server(String name, Address address) implements Comparable<Server> {
    @Override
    public int compareTo(Server other) {
      return OrderedKey.compare(this, other);
    }
  }

  private BindingFile(Optional<Path> path, Executor mayBlock) {
    this.mayBlock = mayBlock;
    this.path = path;
  }

  /// Nothing is stored on a server, whose log has the identity of its cluster.
  static BindingFile of(Optional<Path> directory, AgentConfig config, Executor mayBlock) {
    return new BindingFile(
        directory
            .filter(_ -> !config.role().server())
            .map(data -> data.resolve("serf").resolve("cluster")),
        mayBlock);
  }

  /// Returns a hash of each entry of `retry_join`, which may contain a secret.
  static Set<String> fingerprints(JoinConfig.Retry join) {
    return Stream.concat(
            join.addresses().stream(),
            join.discoveries().stream().map(BindingFile::withoutCredentials))
        .map(entry -> HexFormat.of().formatHex(Sha256.of(entry.getBytes(UTF_8)), 0, 8))
        .collect(Collectors.collectingAndThen(Collectors.toSet(), Collections::unmodifiableSet));
  }

  /// Credentials rotate, and do not select the servers.
  private static String withoutCredentials(AutoJoinEntry entry) {
    var settings = new TreeMap<>(entry.settings());
    List.of("access_key_id", "secret_access_key", "session_token").forEach(settings::remove);
    return entry.provider() + " " + settings;
  }

  /// Returns empty if there is no usable file.
  Optional<Content> load() {
    try {
      return path.isEmpty() ? Optional.empty() : Optional.of(parse(Files.readAllLines(path.get())));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      LOG.atWarn()
          .addKeyValue("file", path.orElseThrow())
          .setCause(e)
          .log("ignoring the saved cluster of this agent, it joins the first one that it finds");
      return Optional.empty();
    }
  }

  private static Content parse(List<String> lines) throws IOException {
    String cluster = "";
    Set<String> joins = new HashSet<>();
    List<Server> servers = new ArrayList<>();
    List<String> others = new ArrayList<>();
    for (String line : lines) {
      String[] words = line.split(" ", 3);
      if (words.length < (words[0].equals("server") ? 3 : 2)) {
        throw new IOException("a line is incomplete");
      }
      switch (words[0]) {
        case "cluster" -> cluster = words[1];
        case "join" -> joins.add(words[1]);
        case "other" -> others.add(words[1]);
        case "server" ->
            JoinAddress.parse(words[1], 1)
                .resolve()
                .forEach(address -> servers.add(new Server(words[2], address)));
        default -> {}
      }
    }
    return new Content(cluster, joins, servers, others);
  }

  /// Writes in the background. Of several calls in a row, the last one counts.
  void save(Content content) {
    if (path.isPresent() && unsaved.getAndSet(content) == null) {
      mayBlock.execute(this::write);
    }
  }

  private synchronized void write() {
    Content content = unsaved.getAndSet(null);
    if (content == null || closed) {
      return;
    }
    Path file = path.orElseThrow();
    try {
      DurableFiles.write(file, format(content));
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .setCause(e)
          .log("failed to save the cluster of this agent");
    }
  }

  private static String format(Content content) {
    List<String> lines = new ArrayList<>(List.of("cluster " + content.cluster()));
    content.joins().stream().sorted().forEach(join -> lines.add("join " + join));
    content.servers().forEach(it -> lines.add("server " + it.address() + " " + it.name()));
    content.others().forEach(other -> lines.add("other " + other));
    return lines.stream()
        .map(line -> line.replaceAll("\\R", " ") + "\n")
        .collect(Collectors.joining());
  }

  /// Writes what is not saved yet. Blocks.
  @Override
  public synchronized void close() {
    write();
    closed = true;
  }
}
