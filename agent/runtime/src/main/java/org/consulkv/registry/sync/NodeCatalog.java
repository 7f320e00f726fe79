package org.consulkv.registry.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.consulkv.routing.operation.RemoteOperation.Trait.IDEMPOTENT;
import static org.consulkv.routing.operation.RemoteOperation.Trait.TRUSTS_SERVERS;
import static org.consulkv.routing.operation.RemoteOperation.Trait.UNAUDITED;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.registry.local.CatalogCheckSource;
import org.consulkv.registry.local.CriticalServiceReaper;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.FencedWriter;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.operation.Reply;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.discovery.catalog.FailCheck;
import org.consulkv.server.discovery.catalog.ProxyDefaultsRead;
import org.consulkv.server.discovery.catalog.RecoverCheck;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.server.discovery.coordinate.CoordinateOperations;
import org.consulkv.server.discovery.removal.RemovalOperations.Held;
import org.consulkv.server.discovery.removal.RemovalOperations.HeldServices;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An agent's access to its own part of the catalog.
///
/// Threading: thread-safe. Futures complete on any thread, which their callbacks must not block.
///
/// @param token returns the secret of the agent's token
/// @param count increments a metric
/// @param tokenRefused runs when the servers refuse the agent's token
public record NodeCatalog(
    Cluster cluster,
    FencedWriter writer,
    String node,
    Supplier<String> token,
    Consumer<CounterMetric> count,
    Runnable tokenRefused)
    implements AntiEntropy.Catalog, CriticalServiceReaper.Leader {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// The leader puts many coordinates into one command.
  private static final int MAX_COORDINATE_BYTES = 2_048;

  /// The longest output of a [FailCheck], and the names.
  private static final int MAX_FAILURE_BYTES = 32 * 1024;

  public static final List<RemoteOperation<?, ?>> OPERATIONS =
      List.of(
          RemoteOperation.read(CatalogCalls.VIEW)
              .with(UNAUDITED, TRUSTS_SERVERS, RemoteOperation.Trait.SYNCHRONIZES)
              .bounded(NodeCatalog::bounded),
          RemoteOperation.read(CatalogCalls.ENTRY).internal().with(TRUSTS_SERVERS).shortResult(),
          RemoteOperation.read(CatalogCalls.PROXY_DEFAULTS).internal().with(TRUSTS_SERVERS),
          RemoteOperation.read(CatalogCalls.ALIAS).internal(),
          RemoteOperation.read(CatalogCalls.IS_AGENT).internal().shortResult(),
          RemoteOperation.read(CatalogCalls.VERSION)
              .internal()
              .with(RemoteOperation.Trait.IGNORES_TOKEN)
              .shortResult(),
          RemoteOperation.action(CatalogCalls.HELD).with(UNAUDITED, TRUSTS_SERVERS).shortResult(),
          RemoteOperation.action(CatalogCalls.CHANGE)
              .accepting(LogLimits.DEFAULT_COMMAND_BYTES, AgentPermissions.WRITE_ANY)
              .auditedAs(change ->
                  change.request() instanceof CatalogCommand.Register ? "register" : "deregister")
              .shortResult(),
          RemoteOperation.action(CatalogCalls.FAIL)
              .accepting(MAX_FAILURE_BYTES)
              .auditedAs(_ -> "report")
              .with(TRUSTS_SERVERS)
              .shortResult(),
          RemoteOperation.action(CatalogCalls.RECOVER)
              .accepting(MAX_FAILURE_BYTES)
              .auditedAs(_ -> "report")
              .with(TRUSTS_SERVERS)
              .shortResult(),
          RemoteOperation.action(CatalogCalls.COORDINATE)
              .accepting(MAX_COORDINATE_BYTES)
              .with(UNAUDITED, IDEMPOTENT)
              .shortResult());

  /// @param claims checks that a caller may act for the node with a name
  public static RemoteOperation<?, ?> restartOperation(RemoteOperation.PeerCheck<String> claims) {
    return RemoteOperation.action(CatalogCalls.RESTART)
        .guardedBy((report, peer, audit) -> claims.check(report.node(), peer, audit))
        .auditedAs(_ -> "report")
        .with(IDEMPOTENT, RemoteOperation.Trait.COSTLY)
        .shortResult();
  }

  /// A token for any service can add entries to any node, and the answer is encoded in memory.
  private static CatalogView bounded(SyncReads.View read, CatalogView whole) {
    CatalogView part = whole.within(HeapShare.OUTPUT.bytes());
    if (!part.equals(whole)) {
      LOG.atWarn()
          .addKeyValue("node", read.node())
          .log("the services and checks of a node are too large, its agent compares only a part");
    }
    return part;
  }

  /// Waits until no abandoned write can change the result. An unknown token counts as one without
  /// permissions, so that the agent still registers the services that have tokens of their own.
  @Override
  public CompletableFuture<CatalogView> view() {
    return writer
        .settled()
        .thenCompose(_ -> cluster.read(new SyncReads.View(node), CallOptions.of(token.get())))
        .thenApply(Indexed::value)
        .exceptionallyCompose(failure ->
            isDenial(failure) ? completedFuture(CatalogView.EMPTY) : failedFuture(failure));
  }

  /// Returns the ModifyIndex of the node's entry or its `serfHealth` check once it is above the
  /// given index, or the given one after a few minutes. Cancelling ends the wait.
  public CompletableFuture<Long> awaitEntryChange(long index) {
    CompletableFuture<Reply<Object>> entry =
        cluster.call(new SyncReads.NodeEntry(node), CatalogCheckSource.waiting(token, index));
    AsyncErrors.whenDone(
        entry,
        (_, failure) -> {
          if (failure != null && isDenial(failure)) {
            tokenRefused.run();
          }
        });
    // An index beyond the state may be from a history that was replaced, and never be reached.
    return AsyncErrors.cancelling(
        entry,
        entry.thenApply(found ->
            Math.max(index <= found.provenance().stateIndex() ? index : 1, found.index())));
  }

  /// Returns the configuration entries that contain defaults for proxies once one was written after
  /// the given index, or after a few minutes. Cancelling ends the wait.
  public CompletableFuture<Indexed<List<ConfigEntry>>> awaitProxyDefaults(long index) {
    return cluster.read(new ProxyDefaultsRead(), CatalogCheckSource.waiting(token, index));
  }

  @Override
  public CompletableFuture<Void> change(CatalogCommand command, String secret) {
    return writer
        .write(new CatalogWrites.Change(command, true), secret)
        .whenComplete((_, failure) -> {
          if (failure != null && isDenial(failure)) {
            count.accept(blocked(command));
          }
        });
  }

  /// Does not wait for a server that can answer, because a later round retries.
  @Override
  public CompletableFuture<Void> fail(Check check) {
    return writer.write(FailCheck.of(check), CallOptions.of(token.get()).withoutHolding());
  }

  @Override
  public CompletableFuture<Void> recover(Check check) {
    return writer.write(RecoverCheck.of(check), CallOptions.of(token.get()).withoutHolding());
  }

  private static CounterMetric blocked(CatalogCommand command) {
    return switch (command) {
      case CatalogCommand.Register added when added.service().isPresent() ->
          CounterMetric.ACL_BLOCKED_SERVICE_REGISTRATION;
      case CatalogCommand.Register added ->
          added.checks().isEmpty()
              ? CounterMetric.ACL_BLOCKED_NODE_REGISTRATION
              : CounterMetric.ACL_BLOCKED_CHECK_REGISTRATION;
      case CatalogCommand.Deregister removed ->
          removed.serviceId().isEmpty()
              ? CounterMetric.ACL_BLOCKED_CHECK_DEREGISTRATION
              : CounterMetric.ACL_BLOCKED_SERVICE_DEREGISTRATION;
    };
  }

  /// Does not retry, because the next coordinate follows soon.
  public void updateCoordinate(NodeCoordinate coordinate) {
    AsyncErrors.whenDone(
        cluster.execute(new CoordinateOperations.Update(coordinate, true), token.get()),
        (_, failure) -> {
          if (failure != null) {
            LOG.debug("failed to send the network coordinate", failure);
          }
        });
  }

  /// The leader confirms this read, and no token is refused.
  @Override
  public CompletableFuture<?> reach() {
    return view();
  }

  /// An unknown token counts as none.
  @Override
  public CompletableFuture<Held> held(List<String> services) {
    Function<String, CompletableFuture<Held>> ask =
        secret ->
            cluster.execute(new HeldServices(services), CallOptions.of(secret, QueryOptions.STALE));
    return ask.apply(token.get())
        .exceptionallyCompose(failure -> isDenial(failure) ? ask.apply("") : failedFuture(failure));
  }

  private static boolean isDenial(Throwable failure) {
    return PermissionDeniedException.isDenial(AsyncErrors.cause(failure));
  }
}
