package org.consulkv.node.sync;

import static org.consulkv.node.sync.CatalogCalls.ALIAS;
import static org.consulkv.node.sync.CatalogCalls.CHANGE;
import static org.consulkv.node.sync.CatalogCalls.ENTRY;
import static org.consulkv.node.sync.CatalogCalls.PROXY_DEFAULTS;
import static org.consulkv.node.sync.CatalogCalls.VIEW;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.LogLimits;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.node.fence.StaleFenceException;
import org.consulkv.node.local.CatalogCheckSource;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.node.sync.CatalogCalls.AliasedChecks;
import org.consulkv.node.sync.CatalogCalls.CatalogChange;
import org.consulkv.node.sync.CatalogCalls.ChangeResult;
import org.consulkv.node.sync.CatalogCalls.DefaultEntries;
import org.consulkv.node.sync.CatalogCalls.EntryIndex;
import org.consulkv.node.sync.CatalogCalls.NodeQuery;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.AliasTarget;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.mesh.configentry.ProxyDefaultsRead;
import org.consulkv.state.Command;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.store.CommandCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Translates the calls of other agents into operations on the catalog, which run with the
/// permissions of their tokens.
///
/// Threading: thread-safe.
public final class CatalogRpcHandler {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private static final int MAX_COORDINATE_BYTES = 2_048;

  private static final Bytes CHANGED = CHANGE.encodeResponse(new ChangeResult("", false, false));
  private static final Bytes STALE = CHANGE.encodeResponse(new ChangeResult("", true, false));

  private final Gateway gateway;
  private final ServerCatalogClient cluster;

  public CatalogRpcHandler(Server server, ServerCatalogClient cluster) {
    gateway = server.gateway();
    this.cluster = cluster;
  }

  public void addTo(RpcMethods methods) {
    methods.on(
        VIEW.name(), request -> RpcErrors.translate(() -> view(VIEW.decodeRequest(request))));
    methods
        .accepting(LogLimits.DEFAULT.commandBytes())
        .on(
            CHANGE.name(),
            request ->
                RpcErrors.translate(() ->
                    admit(CHANGE.decodeRequest(request))
                        .exceptionallyCompose(CatalogRpcHandler::denied)));
    onBlockingQuery(
        methods,
        ALIAS,
        call -> new AliasTarget(call.node(), call.serviceId()),
        (_, found) ->
            new AliasedChecks(
                found.index(),
                found.value().isPresent(),
                CatalogCheckSource.aliased(found.value().orElse(List.of()))));
    onBlockingQuery(
        methods,
        ENTRY,
        call -> new SyncReads.NodeEntry(call.node()),
        (call, found) -> new EntryIndex(Math.max(call.index(), found.index())));
    onBlockingQuery(
        methods,
        PROXY_DEFAULTS,
        _ -> new ProxyDefaultsRead(),
        (_, found) -> new DefaultEntries(found.index(), found.value()));
  }

  private <T, R> void onBlockingQuery(
      RpcMethods methods,
      CallMethod<NodeQuery, R> method,
      Function<NodeQuery, Read<T>> read,
      BiFunction<NodeQuery, Indexed<T>, R> response) {
    methods.on(
        method.name(),
        request -> {
          NodeQuery call = method.decodeRequest(request);
          return RpcErrors.translateBlocking(
              gateway.read(
                  CallWorkers.envelope(call.token()),
                  read.apply(call),
                  QueryOptions.STALE.blocking(call.index(), CatalogCheckSource.MAX_WAIT)),
              found -> method.encodeResponse(response.apply(call, found)));
        });
  }

  private CompletableFuture<Bytes> view(NodeQuery call) {
    return gateway
        .read(
            CallWorkers.envelope(call.token()).limitedAs(VIEW.name(), false),
            new SyncReads.View(call.node()),
            QueryOptions.DEFAULT)
        .thenApply(Indexed::value)
        // An unknown token counts as one without permissions.
        .exceptionallyCompose(failure ->
            PermissionDeniedException.isDenial(AsyncErrors.cause(failure))
                ? CompletableFuture.completedFuture(CatalogView.EMPTY)
                : CompletableFuture.failedFuture(failure))
        .thenApplyAsync(
            view -> VIEW.encodeResponse(bounded(call, view)), CallWorkers.forResponse());
  }

  /// A token for any service can add entries to any node, and the answer is encoded in memory.
  private static CatalogView bounded(NodeQuery call, CatalogView whole) {
    CatalogView part = whole.within(HeapShare.OUTPUT.bytes());
    if (!part.equals(whole)) {
      LOG.atWarn()
          .addKeyValue("node", call.node())
          .log("the services and checks of a node are too large, its agent compares only a part");
    }
    return part;
  }

  /// A long change is decoded only for a token that may write some node or service.
  private CompletableFuture<Bytes> admit(CatalogChange request) {
    RpcPeer peer = RpcPeer.current();
    Envelope arrival = CallWorkers.envelope(request.token()).limitedAs(CHANGE.name(), true);
    return request.command().length() <= MemoryBudget.SMALL_BYTES
        ? change(arrival, peer, request)
        : gateway
            .read(arrival, new SyncReads.MayWrite(), QueryOptions.DEFAULT)
            .thenCompose(
                _ -> CallWorkers.compose(arrival.callerId(), () -> change(arrival, peer, request)));
  }

  private CompletableFuture<Bytes> change(Envelope arrival, RpcPeer peer, CatalogChange request) {
    return switch (command(request)) {
      case CatalogCommand change ->
          cluster
              .change(arrival, peer, change, request.token(), request.fence(), request.onlyLeader())
              .thenApply(_ -> CHANGED);
      case CoordinateCommand.Update(var coordinates) when coordinates.size() == 1 -> {
        cluster.updateCoordinate(
            arrival, coordinates.getFirst(), request.token(), request.onlyLeader());
        yield CompletableFuture.completedFuture(CHANGED);
      }
      default -> throw new RpcException(Reason.REFUSED, "a call may update only one coordinate");
    };
  }

  /// Returns a missing permission, a rate limit or a stale fence as the answer, because the caller
  /// handles them differently from other failures.
  private static CompletableFuture<Bytes> denied(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (cause instanceof StaleFenceException) {
      return CompletableFuture.completedFuture(STALE);
    }
    boolean limited =
        cause instanceof ApiException error && error.kind() == ErrorKind.TOO_MANY_REQUESTS;
    return limited || PermissionDeniedException.isDenial(cause)
        ? CompletableFuture.completedFuture(
            CHANGE.encodeResponse(
                new ChangeResult(String.valueOf(cause.getMessage()), false, limited)))
        : CompletableFuture.failedFuture(cause);
  }

  private static Command command(CatalogChange request) {
    try {
      return CommandCodec.readRequest(
          request.command(),
          request.command().length() <= MAX_COORDINATE_BYTES
              ? Set.of(
                  CatalogCommand.Register.class,
                  CatalogCommand.Deregister.class,
                  CoordinateCommand.Update.class)
              : Set.of(CatalogCommand.Register.class, CatalogCommand.Deregister.class));
    } catch (IOException e) {
      throw new RpcException(Reason.REFUSED, "malformed catalog change: " + e.getMessage(), e);
    }
  }
}
