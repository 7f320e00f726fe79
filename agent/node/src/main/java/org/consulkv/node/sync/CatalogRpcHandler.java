package org.consulkv.node.sync;

import static org.consulkv.node.sync.CatalogCalls.ALIAS;
import static org.consulkv.node.sync.CatalogCalls.CHANGE;
import static org.consulkv.node.sync.CatalogCalls.ENTRY;
import static org.consulkv.node.sync.CatalogCalls.PROXY_DEFAULTS;
import static org.consulkv.node.sync.CatalogCalls.VIEW;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_DEFAULTS;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.consensus.LogLimits;
import org.consulkv.node.limit.RequestLimiter;
import org.consulkv.node.local.CatalogView;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.node.sync.CatalogCalls.CatalogChange;
import org.consulkv.node.sync.CatalogCalls.ChangeResult;
import org.consulkv.node.sync.CatalogCalls.DefaultEntries;
import org.consulkv.node.sync.CatalogCalls.EntryIndex;
import org.consulkv.node.sync.CatalogCalls.NodeQuery;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.HeapShare;
import org.consulkv.ports.MemoryBudget;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.catalog.CatalogPermissions;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.Consistency;
import org.consulkv.state.Command;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.store.CommandCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles requests of other agents to read and change the catalog, with the permissions of their
/// tokens. The leader checks changes when it proposes them. Blocking queries are checked again
/// before they are answered.
///
/// Threading: thread-safe.
public final class CatalogRpcHandler {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private static final int MAX_COORDINATE_BYTES = 2_048;

  private static final Bytes CHANGED = CHANGE.encodeResponse(new ChangeResult(""));

  private final Server server;
  private final LeaderCatalogClient catalog;
  private final ServerCatalogClient cluster;
  private final Timers timers;
  private final RequestLimiter limiter;

  public CatalogRpcHandler(
      Server server, ServerCatalogClient cluster, Timers timers, RequestLimiter limiter) {
    this.server = server;
    catalog = new LeaderCatalogClient(server);
    this.cluster = cluster;
    this.timers = timers;
    this.limiter = limiter;
  }

  public void addTo(RpcMethods methods) {
    methods.on(
        VIEW.name(),
        request -> RpcErrors.translate(() -> withToken(VIEW.decodeRequest(request), this::view)));
    methods
        .accepting(LogLimits.DEFAULT.commandBytes())
        .on(
            CHANGE.name(),
            request ->
                RpcErrors.translate(() ->
                    admit(CHANGE.decodeRequest(request))
                        .exceptionallyCompose(CatalogRpcHandler::denied)));
    methods.on(
        ALIAS.name(),
        request ->
            withToken(
                ALIAS.decodeRequest(request),
                call -> new NodeChecksResponder(server, timers, call).answer()));
    methods.on(
        ENTRY.name(),
        request ->
            RpcErrors.translateCancellable(
                () -> withToken(ENTRY.decodeRequest(request), this::entry)));
    methods.on(
        PROXY_DEFAULTS.name(),
        request ->
            RpcErrors.translateCancellable(
                () -> withToken(PROXY_DEFAULTS.decodeRequest(request), this::proxyDefaults)));
  }

  private CompletableFuture<Bytes> withToken(
      NodeQuery call, Function<NodeQuery, CompletableFuture<Bytes>> handler) {
    return server.withToken(call.token(), () -> handler.apply(call));
  }

  /// Returns the current permissions of a token.
  ///
  /// @throws ApiException if the token does not exist
  private Authorizer authorizer(String token) {
    return server.aclResolver().resolve(server.reads().snapshot(), token).authorizer();
  }

  private CompletableFuture<Bytes> view(NodeQuery call) {
    limiter.admit(RequestLimiter.Kind.READ, VIEW.name(), () -> "agent");
    return server
        .reads()
        .barrier(Consistency.DEFAULT)
        .thenApplyAsync(_ -> VIEW.encodeResponse(bounded(call)), CallWorkers::execute);
  }

  /// A token for any service can add entries to any node, and the answer is encoded in memory.
  private CatalogView bounded(NodeQuery call) {
    CatalogView whole = readable(call);
    CatalogView part = whole.within(HeapShare.OUTPUT.bytes());
    if (!part.equals(whole)) {
      LOG.atWarn()
          .addKeyValue("node", call.node())
          .log("the services and checks of a node are too large, its agent compares only a part");
    }
    return part;
  }

  /// As in the HTTP API, a token that may not read the node reads nothing on it. This is not an
  /// error, so that the agent continues and registers services that have tokens of their own.
  private CatalogView readable(NodeQuery call) {
    CatalogView nothing = new CatalogView(Optional.empty(), List.of(), List.of());
    Authorizer caller;
    try {
      caller = authorizer(call.token());
    } catch (ApiException _) {
      return nothing; // The token does not exist.
    }
    if (!CatalogPermissions.mayReadNode(caller, call.node())) {
      return nothing;
    }
    CatalogView found = catalog.read(call.node());
    return new CatalogView(
        found.node(),
        found.services().stream()
            .filter(service -> CatalogPermissions.mayRead(caller, service))
            .toList(),
        found.checks().stream()
            .filter(check -> CatalogPermissions.mayRead(caller, check))
            .toList());
  }

  private CompletableFuture<Bytes> entry(NodeQuery call) {
    NodeChecksResponder.requireRead(server, call);
    CompletableFuture<Long> found = catalog.awaitEntryChange(call.node(), call.index());
    Scheduled expiry =
        timers.after(NodeChecksResponder.MAX_WAIT, () -> found.complete(call.index()));
    CompletableFuture<Bytes> answer =
        found.thenApply(index -> {
          NodeChecksResponder.requireRead(server, call);
          return ENTRY.encodeResponse(new EntryIndex(index));
        });
    var _ =
        answer.whenComplete((_, _) -> {
          expiry.cancel();
          found.cancel(false);
        });
    return answer;
  }

  private CompletableFuture<Bytes> proxyDefaults(NodeQuery call) {
    Authorizer _ = authorizer(call.token());
    CompletableFuture<Indexed<List<ConfigEntry>>> found = catalog.awaitProxyDefaults(call.index());
    Scheduled expiry =
        timers.after(
            NodeChecksResponder.MAX_WAIT,
            () -> {
              var _ = catalog.awaitProxyDefaults(0).thenAccept(found::complete);
            });
    CompletableFuture<Bytes> answer =
        found.thenApplyAsync(
            all -> PROXY_DEFAULTS.encodeResponse(readable(authorizer(call.token()), all)),
            CallWorkers::execute);
    var _ =
        answer.whenComplete((_, _) -> {
          expiry.cancel();
          found.cancel(false);
        });
    return answer;
  }

  /// `service-defaults` need read permission for the service. Everybody may read `proxy-defaults`.
  private static DefaultEntries readable(Authorizer caller, Indexed<List<ConfigEntry>> found) {
    return new DefaultEntries(
        found.index(),
        found.value().stream()
            .filter(entry ->
                !entry.kind().equals(SERVICE_DEFAULTS)
                    || caller.allows(Resource.SERVICE, Access.READ, entry.name()))
            .toList());
  }

  /// A long change is decoded only for a token that may write some node or service.
  private CompletableFuture<Bytes> admit(CatalogChange request) {
    if (request.onlyLeader() && !server.leads()) {
      throw new RpcException(Reason.NO_LEADER, "not the leader");
    }
    limiter.admit(
        server.leads() ? RequestLimiter.Kind.LEADER_WRITE : RequestLimiter.Kind.WRITE,
        CHANGE.name(),
        () -> "agent");
    RpcPeer peer = RpcPeer.current();
    if (request.command().length() <= MemoryBudget.SMALL_BYTES) {
      return change(peer, request);
    }
    return server
        .reads()
        .barrier(Consistency.DEFAULT)
        .thenCompose(_ -> server.aclResolver().load(server.reads().snapshot(), request.token()))
        .thenComposeAsync(
            _ -> {
              Authorizer caller = authorizer(request.token());
              if (!caller.allowsAny(Resource.NODE, Access.WRITE)
                  && !caller.allowsAny(Resource.SERVICE, Access.WRITE)) {
                throw new ApiException(ErrorKind.FORBIDDEN, "Permission denied");
              }
              return change(peer, request);
            },
            CallWorkers::execute);
  }

  private CompletableFuture<Bytes> change(RpcPeer peer, CatalogChange request) {
    return switch (command(request)) {
      case CatalogCommand change ->
          cluster
              .change(peer, change, request.token(), request.onlyLeader())
              .thenApply(_ -> CHANGED);
      case CoordinateCommand.Update(var coordinates) when coordinates.size() == 1 -> {
        CatalogClient client = request.onlyLeader() ? catalog : cluster;
        client.updateCoordinate(coordinates.getFirst(), request.token());
        yield CompletableFuture.completedFuture(CHANGED);
      }
      default -> throw new RpcException(Reason.REFUSED, "a call may update only one coordinate");
    };
  }

  /// Returns a missing permission as the answer, because the caller handles it differently from
  /// other failures.
  private static CompletableFuture<Bytes> denied(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause instanceof ApiException api && api.kind() == ErrorKind.FORBIDDEN
        ? CompletableFuture.completedFuture(
            CHANGE.encodeResponse(new ChangeResult(String.valueOf(api.getMessage()))))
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
