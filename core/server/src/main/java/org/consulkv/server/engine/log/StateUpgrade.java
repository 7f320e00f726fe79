package org.consulkv.server.engine.log;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.server.engine.peer.ServerReport;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateVersion;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.store.CommandCodec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when the [StateVersion] rises (ADR 0212). A server of an older release stops at a
/// version that it does not know, so the version may rise only as far as all servers support it:
/// the members of the Raft group, and the servers in the pool that may join it.
///
/// **A new cluster** gets the latest version that all its servers have announced. The leader calls
/// no server for this, so a silent server neither delays the cluster nor is locked out. No other
/// command enters the log before that version is applied, and the [ReadBarrier] admits no read. So
/// no request sees an earlier version, and if the leader dies before it has logged the version, the
/// next one still finds a new cluster.
///
/// The decision waits for [#start]. Until then the state of a new leader may be empty only because
/// it is still being replayed, and an upgraded cluster would be taken for a new one.
///
/// **A state of an old release** gets [StateVersion#OF_PREVIOUS_RELEASE] in the same way. That
/// needs only a majority: no server is asked, and no data prevents it.
///
/// **Any other cluster** keeps its version until an operator finalizes the upgrade, which calls
/// [#raise]. This prevents a downgrade, so each server is asked, and one that does not answer
/// counts as old. Until then, [#require] refuses the commands and snapshots of later versions.
///
/// **A recovered cluster** has a first command too, its [IndexJump]. The others wait for it in the
/// same way, so none repeats a fencing token that the lost servers have given out.
///
/// Threading: thread-safe. The lock guards `leads` and `initial`, and is not held during calls.
public final class StateUpgrade {
  private static final Logger LOG = LoggerFactory.getLogger(StateUpgrade.class);

  private final ReplicatedLog<Outcome> log;
  private final Supplier<Snapshot> state;
  private final ClusterMembers pool;
  private final ServerClient calls;
  private final IndexJump jump;
  private final Replication replication;
  private final PeriodicTask firstCommand;
  private final Runnable initialized;

  /// Whether this server has led, and needs no jump any more. Only a restart recovers a cluster.
  private volatile boolean isPastRecovery;

  private boolean leads;

  /// The last proposal of a first command in this term; null if there is none.
  private @Nullable CompletableFuture<Void> initial;

  /// A server's answer about the versions that it supports.
  ///
  /// @param node its name, or its id if it is not in the pool
  /// @param latestVersion [#NO_ANSWER] if it has not answered
  public record Support(String id, String node, int latestVersion) {
    public static final int NO_ANSWER = 0;

    /// Says why this server keeps the state from getting a version, and what an operator can do.
    public Optional<String> obstacle(int version) {
      if (latestVersion >= version) {
        return Optional.empty();
      }
      return Optional.of(
          latestVersion == NO_ANSWER
              ? "server "
                  + node
                  + " does not answer and may run an older release; start it, or remove it from the"
                  + " cluster"
              : "server "
                  + node
                  + " runs an older release (state version "
                  + latestVersion
                  + ", needed is "
                  + version
                  + "); upgrade it first");
    }
  }

  /// @param initialized ends the waits of requests when a new cluster has its version
  public StateUpgrade(
      ReplicatedLog<Outcome> log,
      Supplier<Snapshot> state,
      ClusterMembers pool,
      ServerClient calls,
      IndexJump jump,
      Replication replication,
      Timers timers,
      Runnable initialized) {
    this.log = log;
    this.state = state;
    this.pool = pool;
    this.calls = calls;
    this.jump = jump;
    this.replication = replication;
    this.initialized = initialized;
    firstCommand =
        new PeriodicTask(
            "first_command",
            timers,
            Backoff.EVERY_SECOND,
            _ -> initialize().thenApply(_ -> PeriodicTask.UNTIL_WOKEN));
  }

  /// Starts when this server has become the leader, and has applied all earlier entries.
  public void start() {
    if (state.get().awaitsVersion() || !jump.isDueAfterRecovery(state.get())) {
      isPastRecovery = true;
    }
    synchronized (this) {
      leads = true;
    }
    if (needsFirstCommand()) {
      firstCommand.start();
    }
  }

  private boolean needsFirstCommand() {
    Snapshot present = state.get();
    return present.awaitsVersion() || (!isPastRecovery && jump.isDueAfterRecovery(present));
  }

  private CompletableFuture<Void> proposeFirstCommand() {
    Snapshot present = state.get();
    if (present.isNew()) {
      return proposeVersion(announcedVersion()).thenRun(() -> {});
    }
    if (present.awaitsVersion()) {
      return raiseOldState(present);
    }
    if (isPastRecovery) {
      return CompletableFuture.completedFuture(null);
    }
    RestoreCommand.Jump first = jump.afterRecovery(present);
    return log.propose(CommandCodec.automatic(CommandCodec.encode(first)))
        .thenRun(() -> {
          isPastRecovery = true;
          LOG.atInfo().addKeyValue("index", first.index()).log("raised the index after a recovery");
          jump.checkClock(state.get());
        });
  }

  /// The markers come first, so that the next leader repeats whatever this one has not finished.
  private CompletableFuture<Void> raiseOldState(Snapshot old) {
    List<ConfigEntry> markers = replication.impliedMarkers(old);
    CompletableFuture<?> marked =
        markers.isEmpty()
            ? CompletableFuture.completedFuture(null)
            : log.propose(
                CommandCodec.automatic(
                    CommandCodec.encode(new ConfigCommand.Replicate(markers, List.of()))));
    return marked
        .thenCompose(_ -> proposeVersion(StateVersion.OF_PREVIOUS_RELEASE))
        .thenRun(() ->
            LOG.atInfo()
                .addKeyValue("previous_version", old.version())
                .addKeyValue("version", StateVersion.OF_PREVIOUS_RELEASE)
                .log("raised the state version of an old release"));
  }

  /// Stops when another server leads.
  public void stop() {
    firstCommand.stop();
    synchronized (this) {
      leads = false;
      initial = null;
    }
  }

  /// As [ReplicatedLog#propose]. The command follows the first one, if that is needed.
  public CompletableFuture<Outcome> propose(Bytes command) {
    return needsFirstCommand()
        ? initialize().thenCompose(_ -> log.propose(command))
        : log.propose(command);
  }

  /// Completes when the first command is applied. It never fails with an unknown outcome, because
  /// the commands that wait for it have not been appended.
  private CompletableFuture<Void> initialize() {
    var attempt = new CompletableFuture<Void>();
    synchronized (this) {
      if (!leads) {
        return CompletableFuture.failedFuture(notInitialized());
      }
      if (initial != null && !initial.isCompletedExceptionally()) {
        return initial;
      }
      initial = attempt;
    }
    AsyncErrors.whenDone(
        AsyncErrors.attempt(this::proposeFirstCommand),
        (_, failure) -> {
          if (failure == null) {
            attempt.complete(null);
            initialized.run();
          } else {
            boolean isUnknown =
                AsyncErrors.cause(failure) instanceof LogException lost
                    && lost.reason() == LogException.Reason.UNKNOWN;
            attempt.completeExceptionally(isUnknown ? notInitialized() : failure);
          }
        });
    return attempt;
  }

  /// The error for a request to a state that awaits its version. It can be retried.
  static LogException notInitialized() {
    return new LogException(LogException.Reason.NO_LEADER, "the cluster is starting");
  }

  /// The latest version that all servers have announced.
  private int announcedVersion() {
    String self = log.status().id();
    int version = StateVersion.latest();
    for (Map.Entry<String, Optional<ClusterMember>> server : servers().entrySet()) {
      if (!server.getKey().equals(self)) {
        int announced =
            server
                .getValue()
                .flatMap(ClusterMember::server)
                .map(ClusterMember.ServerPart::stateVersion)
                .orElse(StateVersion.OF_PREVIOUS_RELEASE);
        version = Math.min(version, announced);
      }
    }
    return Math.max(version, StateVersion.OF_PREVIOUS_RELEASE);
  }

  /// Whether the command needs a later version than the state has.
  boolean isRequiredFor(Command command) {
    return command.requiredVersion() > state.get().version();
  }

  /// Fails with an [ApiException] if the state has an earlier version. The local state does not
  /// prove that: this server may not have applied the latest version yet.
  CompletableFuture<Void> require(int version) {
    if (version <= state.get().version()) {
      return CompletableFuture.completedFuture(null);
    }
    return (state.get().awaitsVersion() ? initialize() : log.readBarrier())
        .thenRun(() -> {
          int current = state.get().version();
          if (current < version) {
            throw notFinalized(version, current);
          }
        });
  }

  private static ApiException notFinalized(int needed, int current) {
    return new ApiException(
        ErrorKind.BAD_REQUEST,
        ErrorKind.UPGRADE_PENDING,
        "this cannot be written yet: it needs state version "
            + needed
            + ", and the datacenter has version "
            + current
            + ". When all servers are upgraded, run \"consul operator upgrade finalize\"");
  }

  /// Raises the version. Fails with [ErrorKind#CONFLICT] if a server prevents that, and otherwise
  /// with [ErrorKind#NO_LEADER] on a follower.
  ///
  /// @param servers the result of [#askServers]
  public CompletableFuture<Void> raise(int version, List<Support> servers) {
    List<String> obstacles = servers.stream().flatMap(it -> it.obstacle(version).stream()).toList();
    if (!obstacles.isEmpty()) {
      return CompletableFuture.failedFuture(
          new ApiException(
              ErrorKind.CONFLICT,
              "the upgrade cannot be finalized yet: " + String.join("; ", obstacles)));
    }
    return LogErrors.translated(proposeVersion(version))
        .thenRun(() ->
            LOG.atInfo()
                .addKeyValue("version", version)
                .log("raised the state version, servers of older releases can no longer join"));
  }

  private CompletableFuture<Outcome> proposeVersion(int version) {
    return log.propose(CommandCodec.encode(new Command.RaiseVersion(version)));
  }

  /// Asks all servers, including this one. The result is sorted by name, and never fails.
  public CompletableFuture<List<Support>> askServers() {
    String self = log.status().id();
    List<CompletableFuture<Support>> answers = new ArrayList<>();
    servers()
        .forEach((id, member) -> {
          CompletableFuture<Integer> version =
              id.equals(self)
                  ? CompletableFuture.completedFuture(StateVersion.latest())
                  : member
                      .map(this::ask)
                      .orElse(CompletableFuture.completedFuture(Support.NO_ANSWER));
          String node = member.map(ClusterMember::name).orElse(id);
          answers.add(version.thenApply(latest -> new Support(id, node, latest)));
        });
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(_ ->
            answers.stream()
                .map(CompletableFuture::join)
                .sorted(Comparator.comparing(Support::node))
                .toList());
  }

  private CompletableFuture<Integer> ask(ClusterMember server) {
    return calls
        .report(server)
        .thenApply(ServerReport::stateVersion)
        .exceptionally(_ -> Support.NO_ANSWER);
  }

  /// This server, the voters, and the other servers that are alive, by id. The value is empty for
  /// one that is not in the pool.
  private Map<String, Optional<ClusterMember>> servers() {
    LogStatus status = log.status();
    Map<String, Optional<ClusterMember>> servers = new TreeMap<>();
    servers.put(status.id(), Optional.empty());
    status.peers().stream()
        .filter(LogStatus.Peer::voter)
        .forEach(peer -> servers.put(peer.id(), Optional.empty()));
    for (ClusterMember member : pool.members()) {
      // A renamed server is in the pool twice, and the member that is alive counts.
      Optional<ClusterMember> known = servers.get(member.id());
      boolean counts = member.isAlive() || (known != null && known.isEmpty());
      if (member.server().isPresent() && counts) {
        servers.put(member.id(), Optional.of(member));
      }
    }
    return servers;
  }
}
