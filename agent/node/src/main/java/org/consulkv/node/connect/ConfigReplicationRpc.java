package org.consulkv.node.connect;

import static org.consulkv.node.connect.ConfigCalls.CHANGES;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.acl.ReplicationRpc;
import org.consulkv.node.connect.ConfigCalls.ConfigChanges;
import org.consulkv.node.connect.ConfigCalls.ConfigChangesRequest;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.mesh.configentry.ConfigDigest;
import org.consulkv.server.mesh.configentry.ConfigReplicationSource;
import org.consulkv.server.mesh.configentry.ConfigReplicator;
import org.consulkv.state.Indexed;
import org.consulkv.state.configentry.ConfigCommand.Replicate;

/// Carries the calls of a [ConfigReplicator] to the primary datacenter.
record ConfigReplicationRpc(Router router, String primary) implements ConfigReplicator.Primary {

  private static final Duration TIMEOUT = ConfigReplicationSource.MAX_WAIT.plusSeconds(10);

  static void serve(ConfigReplicationSource source, RpcMethods methods) {
    methods
        .accepting(ReplicationRpc.MAX_DIGEST_BYTES)
        .on(CHANGES.name(), request -> RpcErrors.translate(() -> answer(source, request)));
  }

  private static CompletableFuture<Bytes> answer(ConfigReplicationSource source, Bytes encoded) {
    ConfigChangesRequest request = CHANGES.decodeRequest(encoded);
    return source
        .changes(
            request.token(),
            () -> ConfigCalls.CONFIG_DIGEST.decodeRequest(request.digest()),
            request.blocks())
        .thenApplyAsync(
            found -> CHANGES.encodeResponse(new ConfigChanges(found.value(), found.index())),
            CallWorkers.forResponse());
  }

  @Override
  public CompletableFuture<Indexed<Replicate>> changes(
      String token, Supplier<ConfigDigest> digest, boolean blocks) {
    Bytes request =
        CHANGES.encodeRequest(
            new ConfigChangesRequest(
                token, ConfigCalls.CONFIG_DIGEST.toBytes(digest.get()), blocks));
    return router
        .toDatacenter(
            primary, new RoutedCall(CHANGES.name(), request, true, TIMEOUT, router.nanos()))
        .thenApply(CHANGES::decodeResponse)
        .thenApply(found -> new Indexed<>(found.index(), found.command()));
  }
}
