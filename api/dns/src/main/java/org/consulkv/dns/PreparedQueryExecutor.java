package org.consulkv.dns;

import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.discovery.query.ExecuteOptions;
import org.consulkv.server.discovery.query.QueryOperations;
import org.consulkv.server.discovery.query.QueryResult;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.gateway.Priority;
import org.consulkv.server.engine.log.QueryOptions;

/// Executes the prepared queries of this server.
///
/// @param node the node of the agent that received the query, to which `near` can refer
/// @param token the secret of that agent's token for DNS, for queries without one of their own
record PreparedQueryExecutor(Gateway gateway, CallerId caller, String node, String token)
    implements QueryExecutor {

  @Override
  public Optional<QueryResult> run(CatalogReader catalog, String nameOrId, InetAddress asker) {
    try {
      return catalog.read(new QueryOperations.ExecuteLocally(nameOrId, options(asker), token));
    } catch (ApiException _) {
      // The id of a template, which cannot be executed without a name, or a token that is gone.
      return Optional.empty();
    }
  }

  private ExecuteOptions options(InetAddress asker) {
    return new ExecuteOptions(0, false, node, "", AddressFormat.ip(asker));
  }

  @Override
  public CompletableFuture<QueryExecutor> ready(String nameOrId, InetAddress asker) {
    // The operation resolves the token itself, because a query may have its own.
    Envelope anybody =
        Envelope.of(token, caller, Runnable::run)
            .ignoringToken(true)
            .with(Envelope.Sender.PAST_BARRIER)
            .with(Priority.ADMITTED);
    return gateway
        .execute(anybody, new QueryOperations.Execute(nameOrId, options(asker)), QueryOptions.STALE)
        .<QueryExecutor>thenApply(found -> (_, _, _) -> found)
        .exceptionallyCompose(PreparedQueryExecutor::failed);
  }

  /// A query that can never be executed under this name and with this token counts as missing.
  private static CompletableFuture<QueryExecutor> failed(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof ApiException e
            && (e.kind() == ErrorKind.FORBIDDEN || e.kind() == ErrorKind.REFUSED)
        ? CompletableFuture.completedFuture(NONE)
        : CompletableFuture.failedFuture(failure);
  }
}
