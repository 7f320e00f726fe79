package org.consulkv.node.query;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.query.QueryCalls.Instances;
import org.consulkv.node.query.QueryCalls.RemoteQuery;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.discovery.query.ExecuteOptions;
import org.consulkv.server.discovery.query.PreparedQueries;
import org.consulkv.server.discovery.query.QueryOperations;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.log.QueryOptions;

/// Executes prepared queries of other datacenters on this server, with its current state.
///
/// Threading: thread-safe.
public final class RemoteQueryHandler {
  private static final int MAX_REQUEST_BYTES = 32 << 10;

  private final Gateway gateway;

  public RemoteQueryHandler(Gateway gateway) {
    this.gateway = gateway;
  }

  public void addTo(RpcMethods services) {
    services
        .accepting(MAX_REQUEST_BYTES)
        .on(QueryCalls.EXECUTE.name(), request -> RpcErrors.translate(() -> answer(request)));
  }

  private CompletableFuture<Bytes> answer(Bytes request) {
    RemoteQuery call = QueryCalls.EXECUTE.decodeRequest(request);
    var options = new ExecuteOptions(call.limit(), call.connect(), "", "", "", call.token());
    return gateway
        .read(
            CallWorkers.envelope(PreparedQueries.token(call.query(), options)),
            new QueryOperations.ExecuteRemote(call.query(), options),
            QueryOptions.STALE)
        .thenApplyAsync(
            found ->
                QueryCalls.EXECUTE.encodeResponse(
                    new Instances(found.value().instances(), found.value().belowThreshold())),
            CallWorkers.forResponse());
  }
}
