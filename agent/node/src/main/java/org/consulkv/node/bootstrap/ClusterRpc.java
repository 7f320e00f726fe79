package org.consulkv.node.bootstrap;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.node.bootstrap.RecoveryDetector.ClusterIdentityClient;
import org.consulkv.node.cluster.ServerDirectory;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.peer.ClusterMember;
import org.consulkv.server.peer.ServerClient;
import org.consulkv.server.peer.ServerReport;
import org.consulkv.state.Checksum;
import org.consulkv.state.ChecksumHistory;

/// The methods `cluster.*` for calls between servers: client and handlers.
///
/// Threading: thread-safe.
public final class ClusterRpc implements BootstrapClient, ServerClient, ClusterIdentityClient {
  private static final String REPORT = "cluster.report";
  private static final String VOTE = "cluster.promise";
  private static final String RELEASE = "cluster.release";
  private static final String ADOPT = "cluster.adopt";
  private static final String LEAVE = "cluster.leave";

  /// A release that computes checksums differently must use another name.
  private static final String CHECKSUMS = "cluster.checksums";

  private static final String IDENTITY = "cluster.identity";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// A server does not vote before this timeout, so it is not longer than an election.
  private static final Duration IDENTITY_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(10);
  private static final Bytes YES = Bytes.utf8("yes");
  private static final Bytes NO = Bytes.utf8("no");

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
      ChecksumHistory checksums,
      Function<String, CompletableFuture<Void>> leave) {
    rpcMethods
        .on(REPORT, _ -> CompletableFuture.completedFuture(report.get().encode()))
        .on(CHECKSUMS, _ -> CompletableFuture.completedFuture(encode(checksums.sample())))
        .on(VOTE, candidate -> answer(file.cluster().isEmpty() && vote.give(candidate.toUtf8())))
        .on(
            RELEASE,
            candidate -> {
              vote.release(candidate.toUtf8());
              return answer(true);
            })
        .on(ADOPT, cluster -> answer(file.adopt(identity(cluster).toString())))
        .on(LEAVE, id -> leave.apply(id.toUtf8()).thenApply(_ -> YES));
  }

  /// Registers the handler for servers that compare their cluster identity with this server's.
  public static void addIdentityMethod(
      RpcMethods rpcMethods, ClusterStateFile file, RecoveryDetector recovery) {
    rpcMethods.on(
        IDENTITY,
        other -> {
          recovery.received(identity(other));
          return CompletableFuture.completedFuture(Bytes.utf8(file.cluster()));
        });
  }

  @Override
  public CompletableFuture<ClusterIdentity> exchange(
      InetSocketAddress server, ClusterIdentity own) {
    return rpc.call(server, IDENTITY, Bytes.utf8(own.toString()), IDENTITY_TIMEOUT)
        .thenApply(answer -> ClusterIdentity.parse(answer.toUtf8()));
  }

  private static ClusterIdentity identity(Bytes received) {
    try {
      return ClusterIdentity.parse(received.toUtf8());
    } catch (IllegalArgumentException e) {
      throw new RpcException(RpcException.Reason.REFUSED, "malformed cluster identity", e);
    }
  }

  private static CompletableFuture<Bytes> answer(boolean granted) {
    return CompletableFuture.completedFuture(granted ? YES : NO);
  }

  @Override
  public CompletableFuture<ServerReport> report(InetSocketAddress server) {
    return rpc.call(server, REPORT, Bytes.EMPTY, TIMEOUT).thenApply(ClusterRpc::read);
  }

  private static ServerReport read(Bytes encoded) {
    try {
      return ServerReport.decode(encoded);
    } catch (IOException e) {
      throw new CompletionException("malformed server report", e);
    }
  }

  @Override
  public CompletableFuture<Boolean> vote(InetSocketAddress server, String candidate) {
    return rpc.call(server, VOTE, Bytes.utf8(candidate), TIMEOUT).thenApply(YES::equals);
  }

  @Override
  public CompletableFuture<Void> release(InetSocketAddress server, String candidate) {
    return rpc.call(server, RELEASE, Bytes.utf8(candidate), TIMEOUT).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<Boolean> adopt(InetSocketAddress server, String cluster) {
    return rpc.call(server, ADOPT, Bytes.utf8(cluster), TIMEOUT).thenApply(YES::equals);
  }

  /// Asks the leader to remove a server from the Raft group.
  public CompletableFuture<Void> leave(InetSocketAddress leader, String id) {
    return rpc.call(leader, LEAVE, Bytes.utf8(id), LEAVE_TIMEOUT).thenApply(_ -> null);
  }

  @Override
  public CompletableFuture<ServerReport> report(ClusterMember server) {
    return address(server).thenCompose(this::report);
  }

  @Override
  public CompletableFuture<List<Checksum>> checksums(ClusterMember server) {
    return address(server)
        .thenCompose(address -> rpc.call(address, CHECKSUMS, Bytes.EMPTY, TIMEOUT))
        .thenApply(ClusterRpc::decode);
  }

  private static Bytes encode(List<Checksum> checksums) {
    ByteBuffer encoded = ByteBuffer.allocate(checksums.size() * 2 * Long.BYTES);
    checksums.forEach(one -> encoded.putLong(one.index()).putLong(one.value()));
    return Bytes.owning(encoded.array());
  }

  private static List<Checksum> decode(Bytes encoded) {
    ByteBuffer in = ByteBuffer.wrap(encoded.shared());
    List<Checksum> checksums = new ArrayList<>();
    while (in.remaining() >= 2 * Long.BYTES) {
      checksums.add(new Checksum(in.getLong(), in.getLong()));
    }
    return checksums;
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
