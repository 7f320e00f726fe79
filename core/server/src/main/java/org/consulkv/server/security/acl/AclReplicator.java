package org.consulkv.server.security.acl;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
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
/// Threading: guarded by its own lock, which is not held during calls and writes. `upToDate` and
/// `lastCommand` belong to the rounds.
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

  private boolean upToDate;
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

  private record Source(RemoteReader primary, Supplier<String> token) {}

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
        PeriodicTask.blocking("acl_replication", timers, Backoff.DEFAULT, this::replicate)
            .onFailure((cause, _) -> failed(cause));
  }

  /// Enables the replication. Only servers of secondary datacenters call this.
  ///
  /// @param token returns the secret of the replication token; empty if there is none
  public synchronized void connect(RemoteReader primary, Supplier<String> token) {
    source = new Source(primary, token);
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

  private Duration replicate(Round round) {
    Changes changes = compare(round);
    for (AclCommand.Replicate rename : ReusedNames.renames(snapshots.get(), changes.command())) {
      propose(round, rename);
    }
    propose(round, changes.command());
    if (changes.complete()) {
      List<ConfigEntry> markers = replication.missingMarkers(Replication.Data.ACL, snapshots.get());
      if (!markers.isEmpty()) {
        round.await(() -> writes.proposeAsLeader(new ConfigCommand.Replicate(markers, List.of())));
      }
      succeeded(changes.indexes());
    }
    boolean repeated = !changes.command().isEmpty() && changes.command().equals(lastCommand);
    lastCommand = changes.command();
    upToDate = changes.complete();
    return repeated ? PAUSE_WITHOUT_PROGRESS : PAUSE;
  }

  private Changes compare(Round round) {
    Source from = Objects.requireNonNull(source);
    String secret = from.token().get();
    if (secret.isEmpty()) {
      throw new ApiException(ErrorKind.REFUSED, "acl.tokens.replication is not set");
    }
    var read = new ReplicationReads.Compare(ReplicaDigest.of(snapshots.get()), withTokens);
    var options = RemoteReader.comparing(round.followsSuccess() && upToDate);
    return round.await(() -> from.primary().read(read, secret, options)).value();
  }

  private void propose(Round round, AclCommand.Replicate command) {
    if (!command.isEmpty()) {
      round.await(() -> writes.proposeAsLeader(command));
    }
  }

  private synchronized void succeeded(Indexes replicated) {
    indexes = replicated;
    lastSuccess = clock.now();
  }

  private synchronized void failed(Throwable cause) {
    lastError = clock.now();
    lastErrorMessage = String.valueOf(cause.getMessage());
    LOG.atWarn().addKeyValue("error", lastErrorMessage).log("ACL replication failed, will retry");
  }
}
