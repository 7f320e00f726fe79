package org.consulkv.registry.keycheck;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.FencedWriter;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.discovery.checks.AssignmentPage;
import org.consulkv.server.discovery.fence.RenewFence;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.keyvalue.keycheck.KeyCheckOperations.Assigned;
import org.consulkv.server.keyvalue.keycheck.KeyCheckOperations.Report;
import org.consulkv.server.keyvalue.keycheck.MoveChecks;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.jspecify.annotations.Nullable;

/// The own checks of keys that belong to this agent's node. A server needs no token for them: each
/// was bound by a caller that may write its node.
///
/// @param token returns the secret of the agent's token
public record NodeKeyChecks(
    Cluster cluster, FencedWriter writer, String node, Supplier<String> token)
    implements KeyCheckClient {
  /// Three bytes for each UTF-16 unit, and the ids and statuses.
  private static final int MAX_REPORT_BYTES = 4 * MAX_OUTPUTS_LENGTH;

  /// Declares the operations with which an agent acts for its own node, and those that it sends for
  /// the presence request of a client.
  ///
  /// @param claims checks that a caller may act for the node with a name
  public static List<RemoteOperation<?, ?>> operations(RemoteOperation.PeerCheck<String> claims) {
    return List.of(
        forNode(RemoteOperation.read(KeyCheckCalls.ASSIGNED), Assigned::node, claims)
            .internal()
            .with(Trait.COMPARES, Trait.SYNCHRONIZES),
        forNode(RemoteOperation.action(KeyCheckCalls.REPORT), Report::node, claims)
            .accepting(MAX_REPORT_BYTES)
            .auditedAs(_ -> "report")
            .shortResult(),
        forNode(RemoteOperation.action(KeyCheckCalls.MOVE), MoveChecks::node, claims)
            .auditedAs(_ -> "report")
            .with(Trait.IDEMPOTENT)
            .shortResult(),
        RemoteOperation.action(KeyCheckCalls.HEARTBEAT)
            .accepting(MAX_REPORT_BYTES)
            .with(Trait.IDEMPOTENT, Trait.ANY_DATACENTER)
            .shortResult(),
        RemoteOperation.read(KeyCheckCalls.TTL_CHECK)
            .accepting(MAX_REPORT_BYTES)
            .with(Trait.ANY_DATACENTER)
            .shortResult(),
        forNode(RemoteOperation.action(KeyCheckCalls.FENCE), RenewFence::node, claims)
            .internal()
            .with(Trait.IDEMPOTENT)
            .shortResult());
  }

  private static <O extends Operation, R extends @Nullable Object> RemoteOperation<O, R> forNode(
      RemoteOperation<O, R> declared,
      Function<O, String> node,
      RemoteOperation.PeerCheck<String> claims) {
    return declared
        .with(Trait.TRUSTS_SERVERS)
        .guardedBy((operation, peer, audit) -> claims.check(node.apply(operation), peer, audit));
  }

  /// The barrier keeps a server that lags from starting removed checks, or stopping new ones.
  @Override
  public CompletableFuture<AssignmentPage> awaitAssigned(long digest, String from) {
    var read = new Assigned(node, digest, from);
    var page =
        cluster.read(read, CallOptions.of(token.get(), QueryOptions.DEFAULT.blocking(0, MAX_WAIT)));
    return AsyncErrors.cancelling(page, page.thenApply(Indexed::value));
  }

  @Override
  public CompletableFuture<Void> report(List<CheckResult> results) {
    return writer.write(new Report(node, results), token.get());
  }

  /// Takes over the checks that this agent had under a former name.
  public CompletableFuture<Void> moveFrom(String formerNode) {
    return cluster.execute(new MoveChecks(formerNode, node), token.get());
  }
}
