package org.consulkv.registry.maintenance;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.registry.local.Registrations;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.catalog.Maintenance.Change;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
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
  private final Executor mayBlock;
  private final Registrations registrations;
  private final Cluster operations;
  private final Supplier<String> token;
  private final Tickets tickets;

  /// Bounds the work that forged queries cause.
  private final Semaphore fetches = new Semaphore(Tickets.MAX_OPEN);

  /// @param token returns the secret of the agent's token
  public MaintenanceRelay(
      ClusterMembership cluster,
      Registrations registrations,
      Cluster operations,
      Supplier<String> token,
      Timers timers,
      RandomSource randomSource,
      Executor mayBlock) {
    this.mayBlock = mayBlock;
    node = cluster.self().name();
    this.registrations = registrations;
    this.operations = operations;
    this.token = token;
    tickets =
        new Tickets(
            (to, ticket) -> cluster.query(to, QUERY, Bytes.utf8(ticket)), timers, randomSource);
  }

  /// Declares the operation with which an agent fetches a change and confirms it.
  ///
  /// @param claims checks that a caller may act for the node with a name
  public static RemoteOperation<?, ?> operation(RemoteOperation.PeerCheck<String> claims) {
    return RemoteOperation.action(MaintenanceCalls.REDEEM)
        .internal()
        .with(RemoteOperation.Trait.TRUSTS_SERVERS, RemoteOperation.Trait.IDEMPOTENT)
        .guardedBy((call, peer, audit) -> claims.check(call.node(), peer, audit))
        .within(Tickets.TIMEOUT)
        .shortResult();
  }

  /// Starts to accept tickets and, on a server, to issue them.
  public void start(ClusterMembership cluster, Optional<Server> server) {
    server.ifPresent(it -> it.provide(Maintenance.Agents.class, this));
    cluster.onQuery(QUERY, this::received);
  }

  @Override
  public List<Change> redeem(Maintenance.Redeem call) {
    return tickets.redeem(call);
  }

  @Override
  public CompletableFuture<Void> send(Change change) {
    return change.node().equals(node)
        ? CompletableFuture.runAsync(() -> registrations.maintain(change), mayBlock)
        : tickets.issue(change);
  }

  private void received(Bytes ticket) {
    if (ticket.length() == TICKET_BYTES && fetches.tryAcquire()) {
      mayBlock.execute(() -> {
        try {
          fetchAndApply(ticket.toUtf8());
        } catch (CompletionException | ApiException e) {
          LOG.atWarn()
              .addKeyValue("error", AsyncErrors.cause(e).getMessage())
              .log("failed to fetch or confirm a maintenance mode change");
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
    var call = new Maintenance.Redeem(node, ticket, done, error, notFound);
    return operations.execute(call, token.get()).join().changes();
  }
}
