package org.consulkv.runtime.bootstrap;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.consulkv.routing.router.AgentCalls.call;
import static org.consulkv.routing.router.AgentCalls.serve;
import static org.consulkv.runtime.bootstrap.ClusterCalls.ADOPT;
import static org.consulkv.runtime.bootstrap.ClusterCalls.BACKUPS;
import static org.consulkv.runtime.bootstrap.ClusterCalls.CHECKSUMS;
import static org.consulkv.runtime.bootstrap.ClusterCalls.COMPARE;
import static org.consulkv.runtime.bootstrap.ClusterCalls.LEAVE;
import static org.consulkv.runtime.bootstrap.ClusterCalls.RELEASE;
import static org.consulkv.runtime.bootstrap.ClusterCalls.REPORT;
import static org.consulkv.runtime.bootstrap.ClusterCalls.VOTE;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.release.Release;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.router.CallsCodec.Empty;
import org.consulkv.runtime.bootstrap.ClusterCalls.BackupFiles;
import org.consulkv.runtime.bootstrap.ClusterCalls.ChecksumSample;
import org.consulkv.runtime.bootstrap.ClusterCalls.Consent;
import org.consulkv.runtime.bootstrap.ClusterCalls.Identity;
import org.consulkv.runtime.bootstrap.ClusterCalls.ServerId;
import org.consulkv.runtime.bootstrap.RecoveryDetector.ClusterIdentityClient;
import org.consulkv.server.engine.peer.ChecksumReport;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.server.engine.peer.ServerReport;
import org.consulkv.state.Checksum;

/// The methods `cluster.*` for calls between servers: client and handlers.
///
/// Threading: thread-safe.
public final class ClusterRpc implements BootstrapClient, ServerClient, ClusterIdentityClient {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// A server does not vote before this timeout, so it is not longer than an election.
  private static final Duration IDENTITY_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(10);

  private final RpcClient rpc;
  private final ServerDirectory servers;
  private final ClusterStateFile file;

  public ClusterRpc(RpcClient rpc, ServerDirectory servers, ClusterStateFile file) {
    this.rpc = rpc;
    this.servers = servers;
    this.file = file;
  }

  /// Registers the handlers.
  ///
  /// @param report returns this server's status
  /// @param checksums of this server's state
  /// @param leave removes a server from the Raft group, on the leader
  public static void addMethods(
      RpcMethods rpcMethods,
      Supplier<ServerReport> report,
      BootstrapVote vote,
      ClusterStateFile file,
      Supplier<List<Checksum>> checksums,
      Function<String, CompletableFuture<Void>> leave,
      Executor mayBlock) {
    serve(rpcMethods, REPORT, _ -> completedFuture(report.get()));
    String release = Release.current().description();
    serve(
        rpcMethods,
        CHECKSUMS,
        _ -> completedFuture(new ChecksumSample(checksums.get(), release, file.cluster())));
    serve(
        rpcMethods,
        VOTE,
        it -> completedFuture(new Consent(file.cluster().isEmpty() && vote.give(it.id()))));
    serve(
        rpcMethods,
        RELEASE,
        candidate -> {
          vote.release(candidate.id());
          return completedFuture(new Empty());
        });
    serve(
        rpcMethods,
        ADOPT,
        request -> {
          String cluster = identity(request).toString();
          // Writes a file, which must not block the event loop.
          return CompletableFuture.supplyAsync(() -> new Consent(file.adopt(cluster)), mayBlock);
        });
    serve(rpcMethods, LEAVE, server -> leave.apply(server.id()).thenApply(_ -> new Empty()));
  }

  /// Registers the handler that lists this server's backups.
  public static void addBackupsMethod(
      RpcMethods rpcMethods, Supplier<CompletableFuture<List<String>>> files) {
    serve(rpcMethods, BACKUPS, _ -> files.get().thenApply(BackupFiles::new));
  }

  /// Registers the handler for servers that compare their cluster identity with this server's.
  public static void addIdentityMethod(
      RpcMethods rpcMethods, ClusterStateFile file, RecoveryDetector recovery) {
    serve(
        rpcMethods,
        COMPARE,
        other -> {
          recovery.received(identity(other));
          return completedFuture(new Identity(file.cluster()));
        });
  }

  @Override
  public CompletableFuture<ClusterIdentity> exchange(
      InetSocketAddress server, ClusterIdentity own) {
    return call(rpc, server, COMPARE, new Identity(own.toString()), IDENTITY_TIMEOUT)
        .thenApply(answer -> ClusterIdentity.parse(answer.cluster()));
  }

  private static ClusterIdentity identity(Identity received) {
    try {
      return ClusterIdentity.parse(received.cluster());
    } catch (IllegalArgumentException e) {
      throw new RpcException(RpcException.Reason.REFUSED, "malformed cluster identity", e);
    }
  }

  @Override
  public CompletableFuture<ServerReport> report(InetSocketAddress server) {
    return call(rpc, server, REPORT, new Empty(), TIMEOUT);
  }

  @Override
  public CompletableFuture<Boolean> vote(InetSocketAddress server, String candidate) {
    return call(rpc, server, VOTE, new ServerId(candidate), TIMEOUT).thenApply(Consent::granted);
  }

  @Override
  public CompletableFuture<Void> release(InetSocketAddress server, String candidate) {
    return call(rpc, server, RELEASE, new ServerId(candidate), TIMEOUT).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<Boolean> adopt(InetSocketAddress server, String cluster) {
    return call(rpc, server, ADOPT, new Identity(cluster), TIMEOUT).thenApply(Consent::granted);
  }

  /// Asks the leader to remove a server from the Raft group.
  public CompletableFuture<Void> leave(InetSocketAddress leader, String id) {
    return call(rpc, leader, LEAVE, new ServerId(id), LEAVE_TIMEOUT).thenApply(_ -> null);
  }

  @Override
  public CompletableFuture<ServerReport> report(ClusterMember server) {
    return address(server).thenCompose(this::report);
  }

  @Override
  public CompletableFuture<ChecksumReport> checksums(ClusterMember server) {
    return address(server)
        .thenCompose(address -> call(rpc, address, CHECKSUMS, new Empty(), TIMEOUT))
        .thenApply(this::comparable);
  }

  @Override
  public CompletableFuture<List<String>> backups(ClusterMember server) {
    return address(server)
        .thenCompose(address -> call(rpc, address, BACKUPS, new Empty(), TIMEOUT))
        .thenApply(BackupFiles::paths);
  }

  /// Ignores the checksums of another cluster, whose indexes stand for other commands.
  private ChecksumReport comparable(ChecksumSample sample) {
    return new ChecksumReport(
        sample.cluster().equals(file.cluster()) ? sample.checksums() : List.of(),
        sample.release().equals(Release.current().description()));
  }

  @Override
  public CompletableFuture<Void> adopt(ClusterMember server) {
    return address(server)
        .thenCompose(address -> adopt(address, file.cluster()))
        .thenAccept(adopted -> {
          if (!adopted) {
            throw new RpcException(
                RpcException.Reason.REFUSED, server.name() + " belongs to another cluster");
          }
        });
  }

  private CompletableFuture<InetSocketAddress> address(ClusterMember server) {
    return servers
        .byId(server.id())
        .map(known -> CompletableFuture.completedFuture(known.address()))
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new RpcException(
                    RpcException.Reason.UNREACHABLE,
                    "no known address for server " + server.name())));
  }
}
