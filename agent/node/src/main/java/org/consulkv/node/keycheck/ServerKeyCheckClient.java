package org.consulkv.node.keycheck;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.checks.CheckStatus;
import org.consulkv.node.fence.FencedWriter;
import org.consulkv.node.fence.LeaderFences;
import org.consulkv.node.fence.StaleFenceException;
import org.consulkv.node.keycheck.KeyCheckCalls.AssignmentQuery;
import org.consulkv.node.keycheck.KeyCheckCalls.ResultBatch;
import org.consulkv.node.keycheck.KeyCheckCalls.ResultsStored;
import org.consulkv.node.limit.RequestLimiter;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.node.tls.NodeClaims;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.RequestLimit;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.keyvalue.keycheck.AssignmentPage;
import org.consulkv.server.keyvalue.keycheck.KeyCheckOperations;
import org.consulkv.server.keyvalue.keycheck.MoveChecks;
import org.consulkv.server.keyvalue.keycheck.ServerProbes;
import org.consulkv.state.Indexed;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;

/// Serves a server's own agent, and the calls of other agents. The own agent needs no token: each
/// of its checks was bound by a caller that may write its node.
///
/// Threading: thread-safe.
public final class ServerKeyCheckClient implements KeyCheckClient.OfNode {
  /// Three bytes for each UTF-16 unit, and the ids and statuses.
  private static final int MAX_REPORT_BYTES = 4 * MAX_OUTPUTS_LENGTH;

  private final Server server;
  private final Router router;
  private final ClaimCheck claims;
  private final LeaderFences fences;
  private final FencedWriter writer;
  private final String node;

  /// See [NodeClaims#requireClientAgent].
  @FunctionalInterface
  public interface ClaimCheck {
    void requireClientAgent(RpcPeer peer, String claimed, AuditTrail audit);
  }

  public ServerKeyCheckClient(
      Server server, Router router, ClaimCheck claims, LeaderFences fences) {
    this.server = server;
    this.router = router;
    this.claims = claims;
    this.fences = fences;
    node = server.config().nodeName();
    var renewal = new ResultBatch(node, List.of(), false, "", LeaderFences.NONE, true, "");
    writer = new FencedWriter(() -> serverReport(renewal), router::nanos);
  }

  /// The writer for all writes of this server's agent, including those to the catalog.
  public FencedWriter writer() {
    return writer;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The inner future is awaited.
  private CompletableFuture<AssignmentPage> awaitHere(String owner, long digest, String from) {
    var started = start(Caller.SYSTEM, new KeyCheckOperations.Assigned(owner, digest, from));
    var page = started.thenCompose(query -> query).thenApply(Indexed::value);
    var _ = started.thenAccept(query -> page.whenComplete((_, _) -> query.cancel(false)));
    return page;
  }

  @Override
  public CompletableFuture<AssignmentPage> awaitAssigned(long digest, String from) {
    return UnusableStateException.orElse(
        awaitHere(node, digest, from),
        () ->
            RemoteKeyCheckClient.awaitAssigned(
                router,
                KeyCheckCalls.SERVER_ASSIGNED,
                new AssignmentQuery(node, digest, from, "")));
  }

  @Override
  public CompletableFuture<Void> report(List<CheckResult> results) {
    return writer.write(fence ->
        serverReport(new ResultBatch(node, results, false, "", fence, false, ""))
            .thenAccept(_ -> {}));
  }

  @Override
  public CompletableFuture<Void> moveFrom(String formerNode) {
    return serverReport(
            new ResultBatch(node, List.of(), false, "", LeaderFences.NONE, false, formerNode))
        .thenAccept(_ -> {});
  }

  /// Runs the checks of the servers whenever this one leads.
  ///
  /// @param start returns the action that stops them
  void whileLeading(Function<KeyCheckClient, Runnable> start) {
    server.serverProbes().runWith(term -> start.apply(new OfServers(term)));
  }

  /// Never forwards: results count only if this server is still the leader.
  private final class OfServers implements KeyCheckClient {
    private final ServerProbes.Term term;

    OfServers(ServerProbes.Term term) {
      this.term = term;
    }

    @Override
    public CompletableFuture<AssignmentPage> awaitAssigned(long digest, String from) {
      return awaitHere(OwnCheck.SERVERS, digest, from);
    }

    /// The barrier keeps the failures that a cut-off leader sees out of its log, from where a later
    /// election could commit them.
    @Override
    public CompletableFuture<Void> report(List<CheckResult> results) {
      return server
          .operations()
          .barrier(Consistency.CONSISTENT)
          .thenComposeAsync(_ -> term.report(results), CallWorkers::execute);
    }

    @Override
    public Optional<CheckStatus> resumedStatus(String id) {
      return term.status(id).flatMap(CheckStatus::of);
    }
  }

  public void addTo(RpcMethods methods, RequestLimiter limiter) {
    methods.on(
        KeyCheckCalls.ASSIGNED.name(),
        request -> assigned(KeyCheckCalls.ASSIGNED.decodeRequest(request)));
    onReport(
        methods,
        KeyCheckCalls.REPORT,
        batch -> {
          if (batch.renewFence()) { // Stores nothing, so it is neither limited nor audited.
            return agentReport(RpcPeer.current(), batch, AuditTrail.NONE);
          }
          limiter.admit(
              server.leads() ? RequestLimit.Kind.LEADER_WRITE : RequestLimit.Kind.WRITE,
              KeyCheckCalls.REPORT.name(),
              "agent");
          return auditedReport(methods.audit(), batch);
        });
    onReport(methods.openTo(CallerRole.SERVER), KeyCheckCalls.SERVER_REPORT, this::serverReport);
    methods
        .openTo(CallerRole.SERVER)
        .on(KeyCheckCalls.SERVER_ASSIGNED.name(), this::serverAssigned);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The inner future is awaited.
  private CompletableFuture<Bytes> serverAssigned(Bytes request) {
    AssignmentQuery query = KeyCheckCalls.SERVER_ASSIGNED.decodeRequest(request);
    var read = new KeyCheckOperations.Assigned(query.node(), query.digest(), query.from());
    return RpcErrors.translateWhenStarted(
        start(Caller.SYSTEM, read),
        page -> KeyCheckCalls.SERVER_ASSIGNED.encodeResponse(page.value()));
  }

  private static void onReport(
      RpcMethods methods,
      CallMethod<ResultBatch, ResultsStored> method,
      Function<ResultBatch, CompletableFuture<Long>> store) {
    methods
        .accepting(MAX_REPORT_BYTES)
        .on(
            method.name(),
            request ->
                RpcErrors.translate(() -> {
                  ResultBatch batch = method.decodeRequest(request);
                  return store
                      .apply(batch)
                      .thenApply(
                          fence -> new ResultsStored(fence, false, !batch.formerNode().isEmpty()))
                      .exceptionallyCompose(ServerKeyCheckClient::stale)
                      .thenApply(method::encodeResponse);
                }));
  }

  private static CompletableFuture<ResultsStored> stale(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof StaleFenceException
        ? CompletableFuture.completedFuture(new ResultsStored(LeaderFences.NONE, true, false))
        : CompletableFuture.failedFuture(failure);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The inner future is awaited.
  private CompletableFuture<Bytes> assigned(AssignmentQuery query) {
    var read = new KeyCheckOperations.Assigned(query.node(), query.digest(), query.from());
    RpcPeer peer = RpcPeer.current();
    return RpcErrors.translateWhenStarted(
        server
            .calls()
            .asCaller(
                query.token(),
                AuditTrail.NONE,
                caller -> {
                  claims.requireClientAgent(peer, query.node(), caller.audit());
                  return start(caller, read);
                }),
        page -> KeyCheckCalls.ASSIGNED.encodeResponse(page.value()));
  }

  /// The barrier keeps a server that lags from starting removed checks, or stopping new ones.
  @SuppressWarnings("FutureReturnValueIgnored") // Callers await the inner future.
  private CompletableFuture<CompletableFuture<Indexed<AssignmentPage>>> start(
      Caller caller, KeyCheckOperations.Assigned read) {
    return server
        .operations()
        .barrier(Consistency.DEFAULT)
        .thenApplyAsync(
            _ -> {
              long index = server.operations().index();
              return server.calls().await(caller, read, index, MAX_WAIT, CallWorkers::execute);
            },
            CallWorkers.of(caller.id()));
  }

  private CompletableFuture<Long> auditedReport(CallAudit audit, ResultBatch batch) {
    RpcPeer peer = RpcPeer.current();
    return audit.run(
        new CallAudit.Call(
            KeyCheckCalls.REPORT.name(),
            "report",
            peer,
            batch.token(),
            operation(batch)::resources),
        trail -> agentReport(peer, batch, trail));
  }

  private CompletableFuture<Long> agentReport(RpcPeer peer, ResultBatch batch, AuditTrail trail) {
    claims.requireClientAgent(peer, batch.node(), trail);
    return onLeader(
        KeyCheckCalls.REPORT,
        batch,
        () -> server.calls().run(batch.token(), trail, operation(batch)));
  }

  private CompletableFuture<Long> serverReport(ResultBatch batch) {
    return onLeader(
        KeyCheckCalls.SERVER_REPORT,
        batch,
        () -> server.operations().run(Caller.SYSTEM, operation(batch)));
  }

  private static Action<Void> operation(ResultBatch batch) {
    if (!batch.renewFence() && !batch.formerNode().isEmpty()) {
      return new MoveChecks(batch.formerNode(), batch.node());
    }
    return new KeyCheckOperations.Report(
        batch.node(), batch.renewFence() ? List.of() : batch.results());
  }

  /// Returns the new fence, if the batch requests one.
  private CompletableFuture<Long> onLeader(
      CallMethod<ResultBatch, ResultsStored> method,
      ResultBatch batch,
      Supplier<CompletableFuture<Void>> report) {
    if (router.leads()) {
      return here(batch, report);
    }
    if (batch.onlyLeader()) {
      return notLeader();
    }
    var forwarded =
        new ResultBatch(
            batch.node(),
            batch.results(),
            true,
            batch.token(),
            batch.fence(),
            batch.renewFence(),
            batch.formerNode());
    return router
        .toLeader(RemoteKeyCheckClient.call(router, method, forwarded))
        .thenCompose(answer ->
            answer.isPresent()
                ? CompletableFuture.completedFuture(
                    RemoteKeyCheckClient.fenceOf(batch, answer.get()))
                : here(batch, report));
  }

  private CompletableFuture<Long> here(
      ResultBatch batch, Supplier<CompletableFuture<Void>> report) {
    if (batch.renewFence()) {
      // The empty report checks the permission, and its read barrier reveals a newer leader.
      return report
          .get()
          .thenCompose(_ -> router.leads() ? fences.renew(batch.node()) : notLeader());
    }
    return fences.admit(batch.node(), batch.fence(), report).thenApply(_ -> LeaderFences.NONE);
  }

  private static CompletableFuture<Long> notLeader() {
    return CompletableFuture.failedFuture(new ApiException(ErrorKind.NO_LEADER, "not the leader"));
  }
}
