package org.consulkv.routing.keyring;

import static org.consulkv.membership.pool.MemberCalls.KEYRING;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.KeyringOperations;
import org.consulkv.membership.pool.KeyringOperations.KeyringReport;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest.KeyringAction;
import org.consulkv.net.Ascii;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.retry.RawRequest;
import org.consulkv.routing.router.AgentCalls;
import org.consulkv.routing.router.Router;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;

/// Lists and changes the keyrings of this server's pools, and those of other datacenters through
/// their servers.
///
/// Threading: immutable.
public final class DatacenterKeyrings implements KeyringOperations {

  /// Longer than a query takes in a pool of any size.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ClusterMembership cluster;
  private final Router router;
  private final String datacenter;

  public DatacenterKeyrings(ClusterMembership cluster, Router router, String datacenter) {
    this.cluster = cluster;
    this.router = router;
    this.datacenter = datacenter;
  }

  /// Registers the handler for calls from other datacenters, which need a token of this one.
  public void addTo(RpcMethods rpc, Server server) {
    AgentCalls.serve(
        rpc,
        KEYRING,
        request -> {
          RpcPeer peer = RpcPeer.current();
          Envelope envelope = CallWorkers.PROCESS.envelope(request.token(), peer);
          String action = Ascii.lower(request.action().name());
          return rpc.audit()
              .run(
                  new CallAudit.Call(KEYRING.name(), action, peer, request.token(), List::of),
                  trail ->
                      server
                          .gateway()
                          .authenticate(envelope.auditedBy(trail))
                          .thenCompose(caller -> answer(caller, request)));
        });
  }

  private CompletableFuture<KeyringReport> answer(Caller caller, KeyringRequest request) {
    Access needed = request.action() == KeyringAction.LIST ? Access.READ : Access.WRITE;
    caller.require(Permission.of(Resource.KEYRING, needed));
    if (request.relays() < 0 || request.relays() > KeyringRequest.MAX_RELAYS) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "the relay factor must be at most " + KeyringRequest.MAX_RELAYS);
    }
    return cluster.keyring(request, false);
  }

  @Override
  public CompletableFuture<List<KeyringReport>> run(KeyringRequest request) {
    List<CompletableFuture<KeyringReport>> reports = new ArrayList<>();
    if (!request.localOnly() && cluster.isInWan()) {
      reports.add(cluster.keyring(request, true));
    }
    reports.add(cluster.keyring(request, false));
    if (!request.localOnly()) {
      for (String other : cluster.servers().datacenters()) {
        if (!other.equals(datacenter)) {
          reports.add(otherDatacenter(other, request));
        }
      }
    }
    return CompletableFuture.allOf(reports.toArray(CompletableFuture[]::new))
        .thenApply(_ -> reports.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<KeyringReport> otherDatacenter(String other, KeyringRequest request) {
    // Repeating the call is harmless: installing an existing key has no effect.
    return RawRequest.send(
            router,
            new Destination.Datacenter(other),
            true,
            KEYRING.name(),
            KEYRING.encodeRequest(request),
            TIMEOUT)
        .thenApply(KEYRING::decodeResponse)
        .exceptionally(e -> {
          Throwable cause = e.getCause() == null ? e : e.getCause();
          return KeyringReport.failed(false, other, String.valueOf(cause.getMessage()));
        });
  }
}
