package org.consulkv.node.query;

import java.util.concurrent.CompletableFuture;
import org.consulkv.node.query.QueryCalls.Instances;
import org.consulkv.node.query.QueryCalls.RemoteQuery;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.query.ExecuteOptions;
import org.consulkv.server.query.PreparedQueries;
import org.consulkv.state.query.PreparedQuery;

/// Executes prepared queries of other datacenters on this server, with its current state.
///
/// Threading: thread-safe.
public final class RemoteQueryHandler {
  private static final int MAX_REQUEST_BYTES = 32 << 10;

  private final Server server;

  public RemoteQueryHandler(Server server) {
    this.server = server;
  }

  public void addTo(RpcMethods services) {
    services
        .accepting(MAX_REQUEST_BYTES)
        .on(QueryCalls.EXECUTE.name(), request -> RpcErrors.translate(() -> answer(request)));
  }

  private CompletableFuture<Bytes> answer(Bytes request) {
    RemoteQuery call = QueryCalls.EXECUTE.decodeRequest(request);
    var options = new ExecuteOptions(call.limit(), call.connect(), "", "", "", call.token());
    return server.withToken(
        PreparedQueries.token(call.query(), options), () -> execute(call.query(), options));
  }

  private CompletableFuture<Bytes> execute(PreparedQuery query, ExecuteOptions options) {
    return CompletableFuture.supplyAsync(
        () ->
            QueryCalls.EXECUTE.encodeResponse(
                new Instances(
                    server.queries().executeHere(server.reads().snapshot(), query, options))),
        CallWorkers::execute);
  }
}
