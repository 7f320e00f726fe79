package org.consulkv.mesh.configentry;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.PeriodicTask.Round;
import org.consulkv.server.engine.log.LocalReplica;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.operation.RemoteReader;
import org.consulkv.state.Indexed;
import org.consulkv.state.configentry.ConfigCommand.Replicate;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.radix.WatchSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies configuration entries, and thus intentions, from the primary datacenter while this server
/// leads a secondary one. Each round sends the digest of the replica and applies the difference.
///
/// The difference is one command that skips the rules between entries, because there may be no
/// order in which each single write is valid.
///
/// Threading: one round at a time; the results are volatile.
public final class ConfigReplicator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");

  /// Limits the load while the primary datacenter changes continuously.
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration LEADER_POLL = Duration.ofSeconds(1);
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(8));

  private final LocalReplica local;
  private final Replication replication;
  private final RemoteReader primary;
  private final Supplier<String> token;
  private final PeriodicTask task;
  private boolean upToDate;
  private volatile boolean healthy;
  private volatile long index;

  /// @param token returns the secret of the replication token; empty if there is none
  public ConfigReplicator(
      LocalReplica local,
      Replication replication,
      RemoteReader primary,
      Supplier<String> token,
      Timers timers) {
    this.local = local;
    this.replication = replication;
    this.primary = primary;
    this.token = token;
    task =
        PeriodicTask.blocking("config_replication", timers, BACKOFF, this::replicate)
            .onFailure((cause, _) -> failed(cause));
  }

  public void start() {
    task.startAfter(PAUSE);
  }

  /// Starts a round at once, because this server has become the leader.
  public void wake() {
    task.wake();
  }

  /// Whether this server leads and its last round succeeded.
  public boolean isHealthy() {
    return healthy && local.leads();
  }

  /// The index of the primary datacenter up to which this server has replicated everything.
  public long index() {
    return index;
  }

  private Duration replicate(Round round) {
    if (!local.leads()) {
      healthy = false;
      return LEADER_POLL;
    }
    var read = new CompareEntries(ConfigDigest.of(local.reads().snapshot()));
    var options = RemoteReader.comparing(round.followsSuccess() && healthy && upToDate);
    Indexed<Replicate> changes = round.await(() -> primary.read(read, token.get(), options));
    apply(round, changes.value());
    healthy = true;
    upToDate = changes.value().isEmpty();
    if (upToDate) {
      index = changes.index();
    }
    return PAUSE;
  }

  private void apply(Round round, Replicate changes) {
    Replicate command = withMarker(changes);
    if (command.isEmpty()) {
      return;
    }
    if (index == 0) {
      changes.written().forEach(each -> warnIfStored("replace", each.kind(), each.name()));
      changes.deleted().forEach(each -> warnIfStored("delete", each.kind(), each.name()));
    }
    round.await(() -> local.writes().proposeAsLeader(command));
  }

  /// The command that first makes the replica complete also records that.
  private Replicate withMarker(Replicate changes) {
    List<ConfigEntry> markers =
        replication.missingMarkers(Replication.Data.CONFIG, local.reads().snapshot());
    return markers.isEmpty() || !ConfigDigest.isLastBatch(changes)
        ? changes
        : new Replicate(
            Stream.concat(changes.written().stream(), markers.stream()).toList(),
            changes.deleted());
  }

  /// Until this server has caught up once, an entry may date from before its datacenter became a
  /// secondary one. The state does not record where an entry came from.
  private void warnIfStored(String action, String kind, String name) {
    if (ConfigQueries.get(local.reads().snapshot(), WatchSet.NONE, kind, name)
        .value()
        .isPresent()) {
      LOG.atWarn()
          .addKeyValue("action", action)
          .addKeyValue("kind", kind)
          .addKeyValue("name", name)
          .log(
              "discarding a configuration entry that differs from the primary datacenter; write it"
                  + " there if you need it");
    }
  }

  private void failed(Throwable cause) {
    healthy = false;
    if (local.leads()) {
      LOG.atWarn()
          .addKeyValue("error", cause.getMessage())
          .log("replication of configuration entries and intentions failed, will retry");
    }
  }

  @Override
  public void close() {
    task.close();
  }
}
