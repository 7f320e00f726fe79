package org.consulkv.server.operator;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.error.LogErrors;
import org.consulkv.server.peer.ClusterMember;
import org.consulkv.server.peer.ClusterMembers;

/// Shows and changes the Raft group for operators. Changes require that this server is the leader.
///
/// Threading: thread-safe.
public final class RaftOperations {
  private final Supplier<LogStatus> log;
  private final BooleanSupplier hasState;
  private final LogMembership membership;
  private final ClusterMembers pool;
  private final Consumer<String> removing;

  /// @param hasState whether this server has applied a command
  /// @param removing receives the id of a server before it is removed
  public RaftOperations(
      Supplier<LogStatus> log,
      BooleanSupplier hasState,
      LogMembership membership,
      ClusterMembers pool,
      Consumer<String> removing) {
    this.log = log;
    this.hasState = hasState;
    this.membership = membership;
    this.pool = pool;
    this.removing = removing;
  }

  /// The members of the Raft group, with their current names and addresses if they are in the pool.
  public RaftConfiguration configuration() {
    LogStatus status = log.get();
    Map<String, ClusterMember> known = known();
    List<RaftConfiguration.Server> servers =
        status.peers().stream()
            .map(peer -> {
              ClusterMember member = known.get(peer.id());
              return new RaftConfiguration.Server(
                  peer.id(),
                  member == null ? "(unknown)" : member.name(),
                  host(peer, member),
                  status.leader().filter(peer.id()::equals).isPresent(),
                  peer.voter());
            })
            .toList();
    return new RaftConfiguration(servers, status.peersIndex());
  }

  /// Host and port of the leader's server address; empty if there is no leader.
  ///
  /// Scripts wait for this before they use a new cluster. A follower therefore names its leader
  /// only after the first command, because the leader accepts none during the bootstrap.
  public String leader() {
    if (!hasState.getAsBoolean() && !log.get().leads()) {
      return "";
    }
    return configuration().servers().stream()
        .filter(RaftConfiguration.Server::leader)
        .map(RaftConfiguration.Server::address)
        .findFirst()
        .orElse("");
  }

  /// Removes a server from the Raft group.
  ///
  /// @param key `id` or `address`
  /// @return fails with an [ApiException]
  public CompletableFuture<Void> remove(String key, String value) {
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
    return translated(membership.remove(id));
  }

  /// Removes a server that wants to leave. Succeeds if it is not a member.
  ///
  /// @return fails with an [ApiException]
  public CompletableFuture<Void> removePeer(String id) {
    if (log.get().peers().stream().noneMatch(peer -> peer.id().equals(id))) {
      return CompletableFuture.completedFuture(null);
    }
    return remove("id", id);
  }

  /// Transfers leadership.
  ///
  /// @param id the new leader; empty for any voter that is up to date
  /// @return fails with an [ApiException]
  public CompletableFuture<Void> transferLeader(String id) {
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
    return translated(membership.transferLeadership(id));
  }

  private Map<String, ClusterMember> known() {
    return pool.members().stream()
        .filter(member -> member.server().isPresent())
        .collect(Collectors.toMap(ClusterMember::id, member -> member, (_, last) -> last));
  }

  private static String host(Peer peer, @org.jspecify.annotations.Nullable ClusterMember member) {
    return member == null
        ? peer.address()
        : member.server().map(ClusterMember.ServerPart::host).orElse(peer.address());
  }

  private static CompletableFuture<Void> translated(CompletableFuture<Void> change) {
    return change.exceptionallyCompose(
        failure -> CompletableFuture.failedFuture(LogErrors.translate(failure)));
  }
}
