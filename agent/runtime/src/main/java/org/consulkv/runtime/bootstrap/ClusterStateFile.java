package org.consulkv.runtime.bootstrap;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.MirroredFile;
import org.consulkv.ports.LogStatus.Peer;

/// The file `cluster` next to the log, with the identity of this server's cluster. A server belongs
/// to no cluster until it bootstraps one or is added to one, and never to another one afterwards.
/// Only a recovery changes the identity.
///
/// The file contains the identity and, if needed, a stage and the other identity that belongs to
/// it.
///
/// Threading: guarded by its own lock.
public final class ClusterStateFile {
  private final Optional<Path> path;
  private Consumer<String> onOrigin = _ -> {};
  private volatile Content content = new Content(ClusterIdentity.NONE, Stage.SETTLED, "");

  /// The step of bootstrap or recovery at which the file was written.
  private enum Stage {
    SETTLED(""),
    BOOTSTRAPPING("founding"),

    /// `peers.json` may still exist; the other identity is the one before the recovery.
    RECOVERING("recovering"),

    /// The cluster was recovered without this server; the other identity is the new one.
    SUPERSEDED("superseded");

    private final String word;

    Stage(String word) {
      this.word = word;
    }

    static Stage of(String word) {
      return Arrays.stream(values())
          .filter(stage -> stage.word.equals(word))
          .findAny()
          .orElseThrow(() -> new IllegalArgumentException("unknown stage \"" + word + "\""));
    }
  }

  /// @param other empty if the stage needs none
  private record Content(ClusterIdentity identity, Stage stage, String other) {
    static Content parse(String line) {
      String[] words = line.strip().split(" ", -1);
      return new Content(
          ClusterIdentity.parse(words[0]),
          words.length > 1 ? Stage.of(words[1]) : Stage.SETTLED,
          words.length > 2 ? words[2] : "");
    }

    String line() {
      return (identity + " " + stage.word + " " + other).stripTrailing();
    }
  }

  private ClusterStateFile(Optional<Path> path) {
    this.path = path;
  }

  /// A server without a data directory, in a cluster of its own.
  public static ClusterStateFile inMemory(String cluster) {
    ClusterStateFile file = new ClusterStateFile(Optional.empty());
    file.write(ClusterIdentity.parse(cluster), Stage.SETTLED, "");
    return file;
  }

  /// Reads the file.
  ///
  /// @param directory the directory of the log; created if missing
  /// @throws AgentException if the file cannot be read
  public static ClusterStateFile in(Path directory) {
    Path path = directory.resolve("cluster");
    ClusterStateFile file = new ClusterStateFile(Optional.of(path));
    try {
      DurableFiles.createDirectories(directory);
      MirroredFile.of(path).read(Content::parse).ifPresent(content -> file.content = content);
    } catch (IOException | IllegalArgumentException e) {
      throw new AgentException("reading " + path + ": " + e.getMessage(), e);
    }
    return file;
  }

  /// The cluster's identity as text; empty for a server without a cluster.
  public String cluster() {
    return content.identity().toString();
  }

  /// Reports the id from the cluster's bootstrap, now and after each change; empty without a
  /// cluster. The listener must not block.
  public synchronized void watchOrigin(Consumer<String> listener) {
    onOrigin = listener;
    listener.accept(content.identity().origin());
  }

  ClusterIdentity identity() {
    return content.identity();
  }

  /// Whether this server is bootstrapping the cluster, so that no write was acknowledged yet.
  public boolean isBootstrapping() {
    return content.stage() == Stage.BOOTSTRAPPING;
  }

  /// The newer identity of the cluster, if it is known to have been recovered without this server.
  Optional<String> supersededBy() {
    Content now = content;
    return now.stage() == Stage.SUPERSEDED ? Optional.of(now.other()) : Optional.empty();
  }

  /// Refuses to start a server whose data is outdated.
  ///
  /// @throws AgentException if it is known that the cluster was recovered without this server
  public void requireCurrent() {
    supersededBy()
        .ifPresent(newer -> {
          throw new AgentException(
              "Failed to start Consul server: " + RecoveryDetector.instructions(cluster(), newer));
        });
  }

  /// Assigns this server to a cluster, if it belongs to none.
  ///
  /// @return false if it belongs to another one
  public synchronized boolean adopt(String id) {
    if (content.identity().isNone()) {
      write(ClusterIdentity.parse(id), Stage.SETTLED, "");
    }
    return cluster().equals(id);
  }

  /// Stores that this server starts to bootstrap a cluster.
  synchronized void startBootstrap(String id) {
    write(ClusterIdentity.parse(id), Stage.BOOTSTRAPPING, "");
  }

  /// Stores that the bootstrap is complete.
  synchronized void bootstrapped() {
    write(content.identity(), Stage.SETTLED, "");
  }

  /// Stores that the cluster is recovered with these members. Repeating this before [#recovered],
  /// as after a crash, results in the same identity.
  ///
  /// A server that the cluster was recovered without gets an identity of its own, even with the
  /// same members, because its log may contradict theirs.
  public synchronized void recover(List<Peer> members) {
    ClusterIdentity before =
        switch (content.stage()) {
          case RECOVERING -> ClusterIdentity.parse(content.other());
          case SUPERSEDED -> content.identity().recoveredWith(List.of());
          case SETTLED, BOOTSTRAPPING -> content.identity();
        };
    write(before.recoveredWith(members), Stage.RECOVERING, before.toString());
  }

  /// Stores that `peers.json` was deleted, so that the recovery cannot be repeated.
  public synchronized void recovered() {
    if (content.stage() == Stage.RECOVERING) {
      write(content.identity(), Stage.SETTLED, "");
    }
  }

  /// Stores that the cluster was recovered without this server, which must not be a member any
  /// more.
  synchronized void superseded(ClusterIdentity newer) {
    write(content.identity(), Stage.SUPERSEDED, newer.toString());
  }

  private synchronized void write(ClusterIdentity identity, Stage stage, String other) {
    Content next = new Content(identity, stage, other);
    path.ifPresent(file -> store(file, next.line()));
    content = next;
    onOrigin.accept(identity.origin());
  }

  private static void store(Path path, String text) {
    try {
      MirroredFile.of(path).write(text + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException("writing " + path, e);
    }
  }
}
