package org.consulkv.server.cluster.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.Timers;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Checksum;
import org.jspecify.annotations.Nullable;

/// Shows and changes the Raft group for operators. Changes require that this server is the leader.
/// Each waits for the change that is in progress, and is then checked against its result.
///
/// Threading: thread-safe.
public final class RaftOperations {
  /// Outlasts the 15 s after which the leader gives up adding a server that does not respond.
  static final Duration MAX_WAIT = Duration.ofSeconds(16);

  private static final Duration WAIT_STEP = Duration.ofMillis(50);

  private final Supplier<LogStatus> log;
  private final BooleanSupplier hasState;
  private final LogMembership membership;
  private final ClusterMembers pool;
  private final ServerConditions conditions;
  private final Consumer<String> removing;
  private final Timers timers;

  /// @param hasState whether this server has applied a command
  /// @param removing receives the id of a server before it is removed
  public RaftOperations(
      Supplier<LogStatus> log,
      BooleanSupplier hasState,
      LogMembership membership,
      ClusterMembers pool,
      ServerConditions conditions,
      Consumer<String> removing,
      Timers timers) {
    this.timers = timers;
    this.log = log;
    this.hasState = hasState;
    this.membership = membership;
    this.pool = pool;
    this.conditions = conditions;
    this.removing = removing;
  }

  /// A question about this server, which it also answers without a valid state.
  interface LocalRead<R> extends Action<R> {
    @Override
    default boolean usesState() {
      return false;
    }
  }

  public record Configuration() implements LocalRead<RaftConfiguration> {
    @Override
    public boolean isQuery() {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_READ;
    }

    @Override
    public CompletableFuture<RaftConfiguration> run(Context context) {
      return completedFuture(context.capability(RaftOperations.class).configuration());
    }
  }

  /// The address of the leader as in [RaftOperations#leader]. It is public, as in Consul.
  public record Leader() implements LocalRead<String> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<String> run(Context context) {
      return completedFuture(context.capability(RaftOperations.class).leader());
    }
  }

  /// The addresses of all members. They are public, as in Consul.
  public record Peers() implements LocalRead<List<String>> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<List<String>> run(Context context) {
      return completedFuture(
          context.capability(RaftOperations.class).configuration().servers().stream()
              .map(RaftConfiguration.Server::address)
              .toList());
    }
  }

  /// Removes a server by its id or its address; the other one is empty.
  public record Remove(String id, String address) implements Action<Void> {
    @Override
    public void validate() {
      if (id.isEmpty() == address.isEmpty()) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST,
            id.isEmpty()
                ? "Bad request: Must specify either ?id with the server's ID or ?address with"
                    + " IP:port of peer to remove"
                : "Bad request: Must specify only one of ?id or ?address");
      }
    }

    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_WRITE;
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      RaftOperations raft = context.capability(RaftOperations.class);
      return id.isEmpty() ? raft.remove("address", address) : raft.remove("id", id);
    }
  }

  /// @param id the new leader; empty for any voter that is up to date
  public record TransferLeader(String id) implements Action<Void> {
    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_WRITE;
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      return context.capability(RaftOperations.class).transferLeader(id);
    }
  }

  /// The latest checksums of this server's state, newest first. If two servers have different
  /// checksums at the same index, their data differs.
  public record Checksums() implements LocalRead<List<Checksum>> {
    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_READ;
    }

    @Override
    public CompletableFuture<List<Checksum>> run(Context context) {
      return completedFuture(context.store().checksums().sample());
    }
  }

  /// The members of the Raft group, with their current names and addresses if they are in the pool.
  RaftConfiguration configuration() {
    LogStatus status = log.get();
    Map<String, ClusterMember> known = known();
    Map<String, ConditionReport> degraded = conditions.degraded();
    List<RaftConfiguration.Server> servers =
        status.peers().stream()
            .map(peer -> {
              ClusterMember member = known.get(peer.id());
              return new RaftConfiguration.Server(
                  peer.id(),
                  member == null ? "(unknown)" : member.name(),
                  host(peer, member),
                  status.leader().filter(peer.id()::equals).isPresent(),
                  peer.voter(),
                  !peer.id().equals(status.id()) && (member == null || !member.isAlive()),
                  degraded.get(peer.id()));
            })
            .toList();
    return new RaftConfiguration(servers, status.peersIndex());
  }

  /// Host and port of the leader's server address; empty if there is no leader.
  ///
  /// Scripts wait for this before they use a new cluster. A follower therefore names its leader
  /// only after the first command, because the leader accepts none during the bootstrap.
  String leader() {
    if (!hasState.getAsBoolean() && !log.get().leads()) {
      return "";
    }
    return configuration().servers().stream()
        .filter(RaftConfiguration.Server::leader)
        .map(RaftConfiguration.Server::address)
        .findFirst()
        .orElse("");
  }

  /// As [Readiness#of], for this server.
  CompletableFuture<Readiness> readiness(Supplier<CompletableFuture<Void>> barrier) {
    LogStatus status = log.get();
    boolean readReplica =
        Optional.ofNullable(known().get(status.id()))
            .flatMap(ClusterMember::server)
            .filter(server -> !server.voter())
            .isPresent();
    return Readiness.of(status, readReplica, conditions.health(), barrier);
  }

  /// Removes a server from the Raft group.
  ///
  /// @param key `id` or `address`
  /// @return fails with an [ApiException]
  public CompletableFuture<Void> remove(String key, String value) {
    return whenSettled(() -> removeNow(key, value), MAX_WAIT);
  }

  private CompletableFuture<Void> removeNow(String key, String value) {
    String id =
        configuration().servers().stream()
            .filter(server -> value.equals(key.equals("id") ? server.id() : server.address()))
            .findFirst()
            .map(RaftConfiguration.Server::id)
            .orElseThrow(() ->
                new ApiException(
                    ErrorKind.REFUSED,
                    key + " \"" + value + "\" was not found in the Raft configuration"));
    LogStatus status = log.get();
    if (status.peers().size() == 1) {
      throw new ApiException(
          ErrorKind.REFUSED, "peer " + id + " cannot be removed: it is the only server");
    }
    removing.accept(id);
    return membership.remove(id);
  }

  /// Removes a server that wants to leave. Succeeds if it is not a member.
  ///
  /// @return fails with an [ApiException]
  public CompletableFuture<Void> removePeer(String id) {
    return whenSettled(
        () ->
            log.get().peers().stream().anyMatch(peer -> peer.id().equals(id))
                ? removeNow("id", id)
                : completedFuture(null),
        MAX_WAIT);
  }

  /// Transfers leadership, as [TransferLeader].
  ///
  /// @return fails with an [ApiException]
  public CompletableFuture<Void> transferLeader(String id) {
    return whenSettled(() -> transferNow(id), MAX_WAIT);
  }

  private CompletableFuture<Void> transferNow(String id) {
    LogStatus status = log.get();
    Optional<Peer> target =
        status.peers().stream().filter(peer -> peer.id().equals(id)).findFirst();
    if (!id.isEmpty() && target.filter(Peer::voter).isEmpty()) {
      throw new ApiException(
          ErrorKind.REFUSED, "the server with id \"" + id + "\" has no vote, or does not exist");
    }
    if (status.peers().stream().filter(Peer::voter).count() < 2) {
      throw new ApiException(
          ErrorKind.REFUSED, "cannot find peer: there is no other server with a vote");
    }
    ConditionReport degraded = conditions.degraded().get(id);
    if (degraded != null) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the server with id \""
              + id
              + "\" is degraded: "
              + ConditionReport.word(degraded.cause()));
    }
    return membership.transferLeadership(id);
  }

  private Map<String, ClusterMember> known() {
    return pool.members().stream()
        .filter(member -> member.server().isPresent())
        .collect(Collectors.toMap(ClusterMember::id, member -> member, (_, last) -> last));
  }

  private static String host(Peer peer, @Nullable ClusterMember member) {
    return member == null
        ? peer.address()
        : member.server().map(ClusterMember.ServerPart::host).orElse(peer.address());
  }

  /// Starts a change when no other is in progress, or at the end of the wait.
  private CompletableFuture<Void> whenSettled(
      Supplier<CompletableFuture<Void>> change, Duration wait) {
    if (wait.isPositive() && membership.isChanging()) {
      return later(change, wait);
    }
    return AsyncErrors.attempt(change)
        .exceptionallyCompose(failure ->
            wait.isPositive()
                    && AsyncErrors.cause(failure) instanceof LogException refused
                    && refused.reason() == LogException.Reason.CHANGING
                ? later(change, wait)
                : CompletableFuture.failedFuture(LogErrors.translate(failure)));
  }

  private CompletableFuture<Void> later(Supplier<CompletableFuture<Void>> change, Duration wait) {
    var paused = new CompletableFuture<Void>();
    timers.after(WAIT_STEP, () -> paused.complete(null));
    return paused.thenCompose(_ -> whenSettled(change, wait.minus(WAIT_STEP)));
  }
}
