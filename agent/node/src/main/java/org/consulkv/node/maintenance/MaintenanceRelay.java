package org.consulkv.node.maintenance;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.cluster.ClusterMembership;
import org.consulkv.node.local.Registrations;
import org.consulkv.node.maintenance.MaintenanceCalls.Redemption;
import org.consulkv.node.maintenance.MaintenanceCalls.TicketContent;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.node.tls.NodeClaims;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.catalog.Maintenance.Change;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.codec.CallMethod;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries changes of maintenance mode from the leader to agents. Client agents accept no calls, so
/// the leader sends a ticket by gossip, and the agent fetches the change with it.
///
/// The change itself is not in the gossip message, because every member could read or forge it. The
/// agent never gets the caller's token.
///
/// Threading: thread-safe.
public final class MaintenanceRelay implements Maintenance.Agents {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final String QUERY = "consul-kv:maintenance";
  private static final int TICKET_BYTES = 36;
  private static final int MAX_ERROR_LENGTH = 500;

  private final String node;
  private final Registrations registrations;
  private final Router router;
  private final Optional<Server> server;
  private final Supplier<String> token;
  private final Tickets tickets;

  /// Bounds the work that forged queries cause.
  private final Semaphore fetches = new Semaphore(Tickets.MAX_OPEN);

  /// @param token returns the secret of the agent's token
  public MaintenanceRelay(
      ClusterMembership cluster,
      Registrations registrations,
      Router router,
      Optional<Server> server,
      Supplier<String> token,
      Timers timers,
      RandomSource randomSource) {
    node = cluster.self().name();
    this.registrations = registrations;
    this.router = router;
    this.server = server;
    this.token = token;
    tickets =
        new Tickets(
            (to, ticket) -> cluster.query(to, QUERY, Bytes.utf8(ticket)), timers, randomSource);
  }

  /// Starts to accept tickets and, on a server, the calls that redeem them.
  public void start(ClusterMembership cluster, RpcMethods methods, Optional<NodeClaims> claims) {
    server.ifPresent(it -> it.provide(Maintenance.Agents.class, this));
    cluster.onQuery(QUERY, this::received);
    if (claims.isPresent()) {
      serve(
          methods,
          MaintenanceCalls.REDEEM,
          claimed -> claims.get().requireClientAgent(RpcPeer.current(), claimed, AuditTrail.NONE));
      serve(methods.openTo(CallerRole.SERVER), MaintenanceCalls.SERVER_REDEEM, _ -> {});
    }
  }

  @Override
  public CompletableFuture<Void> send(Change change) {
    return change.node().equals(node)
        ? CompletableFuture.runAsync(
            () -> registrations.maintain(change), Thread::startVirtualThread)
        : tickets.issue(change);
  }

  private void received(Bytes ticket) {
    if (ticket.length() == TICKET_BYTES && fetches.tryAcquire()) {
      Thread.startVirtualThread(() -> {
        try {
          fetchAndApply(ticket.toUtf8());
        } catch (CompletionException | ApiException e) {
          LOG.atWarn()
              .addKeyValue("error", AsyncErrors.cause(e).getMessage())
              .log("failed to fetch or confirm a change of maintenance mode");
        } finally {
          fetches.release();
        }
      });
    }
  }

  private void fetchAndApply(String ticket) {
    for (Change change : call(ticket, false, "", false)) {
      String error = "";
      boolean notFound = false;
      try {
        registrations.maintain(change);
      } catch (ApiException | UncheckedIOException e) {
        error = "The agent failed to change its maintenance mode: " + e.getMessage();
        error = error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH));
        notFound = e instanceof ApiException api && api.kind() == ErrorKind.NOT_FOUND;
      }
      var _ = call(ticket, true, error, notFound);
    }
  }

  /// Blocks. A server needs no token: the caller of the change was authorized for it.
  private List<Change> call(String ticket, boolean done, String error, boolean notFound) {
    if (server.isPresent()) {
      var call = new Redemption(node, ticket, done, error, notFound, false, "");
      return onLeader(MaintenanceCalls.SERVER_REDEEM, call).join().changes();
    }
    var call = new Redemption(node, ticket, done, error, notFound, false, token.get());
    Bytes answer = router.toServer(routed(MaintenanceCalls.REDEEM, call)).join();
    return MaintenanceCalls.REDEEM.decodeResponse(answer).changes();
  }

  private void serve(
      RpcMethods methods,
      CallMethod<Redemption, TicketContent> method,
      Consumer<String> requireNode) {
    methods.on(
        method.name(),
        request ->
            RpcErrors.translate(() -> {
              Redemption call = method.decodeRequest(request);
              requireNode.accept(call.node());
              return onLeader(method, call).thenApply(method::encodeResponse);
            }));
  }

  private CompletableFuture<TicketContent> onLeader(
      CallMethod<Redemption, TicketContent> method, Redemption call) {
    if (router.leads()) {
      return redeem(method, call);
    }
    if (call.onlyLeader()) {
      return CompletableFuture.failedFuture(
          new RpcException(RpcException.Reason.NO_LEADER, "not the leader"));
    }
    var forwarded =
        new Redemption(
            call.node(),
            call.ticket(),
            call.done(),
            call.error(),
            call.notFound(),
            true,
            call.token());
    return router
        .toLeader(routed(method, forwarded))
        .thenCompose(answer ->
            answer
                .map(bytes -> CompletableFuture.completedFuture(method.decodeResponse(bytes)))
                .orElseGet(() -> redeem(method, call)));
  }

  private CompletableFuture<TicketContent> redeem(
      CallMethod<Redemption, TicketContent> method, Redemption call) {
    if (method.equals(MaintenanceCalls.SERVER_REDEEM)) {
      return CompletableFuture.completedFuture(new TicketContent(tickets.redeem(call)));
    }
    return server
        .orElseThrow()
        .gateway()
        .execute(
            CallWorkers.envelope(call.token()),
            new Maintenance.Redeem(call.node(), () -> tickets.redeem(call)))
        .thenApply(TicketContent::new);
  }

  private RoutedCall routed(CallMethod<Redemption, TicketContent> method, Redemption call) {
    return new RoutedCall(
        method.name(), method.encodeRequest(call), true, Tickets.TIMEOUT, router.nanos());
  }
}
