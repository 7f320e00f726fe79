package org.consulkv.registry.sync;

import java.util.Optional;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.registry.keycheck.NodeKeyChecks;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.FencedWriter;
import org.consulkv.routing.router.FakeCluster;
import org.consulkv.routing.router.Router;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.telemetry.log.RequestLog;
import org.consulkv.testkit.time.VirtualTime;

/// Connects the remote operations of this module to a [FakeCluster].
public final class RegistryOperations {
  private RegistryOperations() {}

  /// The remote operations of a server that has no peers.
  public static Cluster alone(Server server, VirtualTime time) {
    var network = new FakeCluster(time);
    network.leads = true;
    return operations(network.router(1, 100), Optional.of(server), new RpcMethods());
  }

  /// The operations for the catalog and for key checks, all on the calling thread. Only the node
  /// `node1` may be claimed.
  public static Cluster operations(Router router, Optional<Server> server, RpcMethods methods) {
    var cluster =
        new Cluster(
            router,
            server,
            methods,
            new CallWorkers(Runnable::run, router.timers()),
            RequestLog.NO_WARNINGS);
    cluster.add(NodeCatalog.OPERATIONS);
    cluster.add(
        NodeKeyChecks.operations((node, _, _) -> {
          if (!node.equals("node1")) {
            throw new ApiException(ErrorKind.FORBIDDEN, "another node");
          }
        }));
    return cluster;
  }

  /// The catalog of the agent `node1`, which has no token.
  public static NodeCatalog catalog(Cluster cluster) {
    return new NodeCatalog(
        cluster,
        new FencedWriter(cluster, "node1", () -> ""),
        "node1",
        () -> "",
        _ -> {},
        () -> {});
  }
}
