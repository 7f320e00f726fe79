package org.consulkv.mesh.identity;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.security.ConnectConfig;
import org.consulkv.mesh.ca.CaClient;
import org.consulkv.mesh.ca.CaClient.Signed;
import org.consulkv.mesh.ca.CaOperations;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.state.connect.ServiceCa;

/// The certificate authority of a datacenter, wherever its servers are.
///
/// @param datacenter empty for this one
record ClusterAuthority(Cluster cluster, String datacenter) implements CaClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// The longest wait for a change of the roots.
  private static final Duration MAX_WAIT = Duration.ofMinutes(2);

  static List<RemoteOperation<?, ?>> operations(ConnectConfig config) {
    List<RemoteOperation<?, ?>> all =
        List.of(
            RemoteOperation.read(CaCalls.ROOTS)
                .internal()
                .with(Trait.IGNORES_TOKEN, Trait.COMPARES),
            RemoteOperation.action(CaCalls.CREATE)
                .internal()
                .with(Trait.IGNORES_TOKEN, Trait.IDEMPOTENT),
            RemoteOperation.action(CaCalls.SIGN_LEAF).internal().with(Trait.MAY_NEED_LEADER),
            RemoteOperation.action(CaCalls.SIGN_INTERMEDIATE)
                .auditedAs(_ -> "sign")
                .with(Trait.UNLIMITED, Trait.MAY_NEED_LEADER));
    all.forEach(
        it -> it.within(TIMEOUT).guardedBy((_, _, _) -> ServiceIdentities.requireEnabled(config)));
    return all;
  }

  @Override
  public CompletableFuture<ServiceCa> roots(long index) {
    QueryOptions query =
        index == 0 ? QueryOptions.DEFAULT : QueryOptions.DEFAULT.blocking(0, MAX_WAIT);
    var latest =
        cluster.read(new CaOperations.Latest(index), CallOptions.of("", query).in(datacenter));
    return AsyncErrors.cancelling(
        latest,
        latest.thenCompose(found ->
            found
                .value()
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> execute(new CaOperations.GetOrCreate(), ""))));
  }

  @Override
  public CompletableFuture<Signed> signLeaf(String token, String service, Bytes publicKey) {
    return execute(new CaOperations.SignLeaf(service, publicKey), token);
  }

  @Override
  public CompletableFuture<Signed> signIntermediate(String token, String keyType, Bytes publicKey) {
    return execute(new CaOperations.SignIntermediate(keyType, publicKey), token);
  }

  private <R> CompletableFuture<R> execute(Action<R> action, String token) {
    return cluster.execute(action, CallOptions.of(token).in(datacenter));
  }
}
