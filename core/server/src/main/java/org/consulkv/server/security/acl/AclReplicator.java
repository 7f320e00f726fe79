package org.consulkv.server.security.acl;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.PeriodicTask.Round;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.operation.RemoteReader;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.security.acl.ReplicationReads.Changes;
import org.consulkv.server.security.acl.ReplicationReads.Indexes;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies policies, roles and global tokens from the primary datacenter, on the leader of a
/// secondary one. Each round sends the digest of the replica and applies the returned changes.
///
/// Neither side stores a position, so a restore or missed changes need no special case. One command
/// covers all three tables, so a token never arrives before a policy that restricts it.
///
/// Threading: guarded by its own lock, which is not held during calls and writes.
public final class AclReplicator {
  private static final Logger LOG = LoggerFactory.getLogger(AclReplicator.class);

  /// Limits the load while the primary datacenter changes continuously.
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// Entries with fields of a later release differ in every round.
  private static final Duration PAUSE_WITHOUT_PROGRESS = Duration.ofSeconds(5);

  private final CommandProposer writes;
  private final Supplier<Snapshot> snapshots;
  private final Replication replication;
  private final Clock clock;
  private final PeriodicTask task;
  private final boolean withTokens;

  private volatile @Nullable Source source;
  private boolean leads;

  private volatile boolean upToDate;
  private AclCommand.@Nullable Replicate lastCommand;
  private Indexes indexes = new Indexes(0, 0, 0);
  private @Nullable Instant lastSuccess;
  private @Nullable Instant lastError;
  private String lastErrorMessage = "";

  /// The progress of the replication on this server.
  ///
  /// @param indexes of the primary datacenter, up to which everything was replicated
  public record Status(
      boolean running,
      Indexes indexes,
      @Nullable Instant lastSuccess,
      @Nullable Instant lastError,
      String lastErrorMessage) {}

  private record Source(RemoteReader primary, Supplier<String> token, Executor worker) {}

  public AclReplicator(
      CommandProposer writes,
      Supplier<Snapshot> snapshots,
      Replication replication,
      Clock clock,
      Timers timers,
      AclSettings settings) {
    this.writes = writes;
    this.snapshots = snapshots;
    this.replication = replication;
    this.clock = clock;

    withTokens = settings.storesTokens();
    task =
        new PeriodicTask("acl_replication", timers, Backoff.DEFAULT, this::replicate)
            .onFailure((cause, _) -> failed(cause));
  }

  /// Enables the replication. Only servers of secondary datacenters call this.
  ///
  /// @param token returns the secret of the replication token; empty if there is none
  /// @param worker hashes the entries
  public synchronized void connect(RemoteReader primary, Supplier<String> token, Executor worker) {
    source = new Source(primary, token, worker);
    restart();
  }

  /// Called when this server becomes the leader.
  public synchronized void start() {
    leads = true;
    restart();
  }

  public synchronized void stop() {
    leads = false;
    restart();
  }

  /// Abandons the current round and, on the leader, starts another one, such as for a new token.
  public synchronized void restart() {
    task.stop();
    if (leads && source != null) {
      task.startAfter(Duration.ZERO);
    }
  }

  public synchronized Status status() {
    return new Status(leads && source != null, indexes, lastSuccess, lastError, lastErrorMessage);
  }

  private CompletableFuture<Duration> replicate(Round round) {
    Source from = Objects.requireNonNull(source);
    boolean blocks = round.followsSuccess() && upToDate;
    return CompletableFuture.completedFuture(from)
        .thenComposeAsync(_ -> compare(from, blocks), from.worker())
        .thenCompose(changes -> apply(round, changes))
        .thenApply(changes -> succeeded(round, changes));
  }

  private CompletableFuture<Changes> compare(Source from, boolean blocks) {
    String secret = from.token().get();
    if (secret.isEmpty()) {
      throw new ApiException(ErrorKind.REFUSED, "acl.tokens.replication is not set");
    }
    var read = new ReplicationReads.Compare(ReplicaDigest.of(snapshots.get()), withTokens);
    return from.primary()
        .read(read, secret, RemoteReader.comparing(blocks))
        .thenApply(Indexed::value);
  }

  private CompletableFuture<Changes> apply(Round round, Changes changes) {
    CompletableFuture<?> renamed = CompletableFuture.completedFuture(null);
    for (AclCommand.Replicate rename : ReusedNames.renames(snapshots.get(), changes.command())) {
      renamed = renamed.thenCompose(_ -> propose(round, rename));
    }
    return renamed
        .thenCompose(_ -> propose(round, changes.command()))
        .thenCompose(_ -> mark(round, changes))
        .thenApply(_ -> changes);
  }

  private CompletableFuture<Void> mark(Round round, Changes changes) {
    List<ConfigEntry> markers = replication.missingMarkers(Replication.Data.ACL, snapshots.get());
    return markers.isEmpty() || !changes.complete() || !round.isCurrent()
        ? CompletableFuture.completedFuture(null)
        : writes
            .proposeAsLeader(new ConfigCommand.Replicate(markers, List.of()))
            .thenAccept(_ -> {});
  }

  private CompletableFuture<Void> propose(Round round, AclCommand.Replicate command) {
    return command.isEmpty() || !round.isCurrent()
        ? CompletableFuture.completedFuture(null)
        : writes.proposeAsLeader(command).thenAccept(_ -> {});
  }

  private synchronized Duration succeeded(Round round, Changes changes) {
    if (!round.isCurrent()) {
      return PAUSE;
    }
    if (changes.complete()) {
      indexes = changes.indexes();
      lastSuccess = clock.now();
    }
    boolean repeated = !changes.command().isEmpty() && changes.command().equals(lastCommand);
    lastCommand = changes.command();
    upToDate = changes.complete();
    return repeated ? PAUSE_WITHOUT_PROGRESS : PAUSE;
  }

  private synchronized void failed(Throwable cause) {
    lastError = clock.now();
    lastErrorMessage = String.valueOf(cause.getMessage());
    LOG.atWarn().addKeyValue("error", lastErrorMessage).log("ACL replication failed, will retry");
  }
}
