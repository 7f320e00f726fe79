package org.consulkv.node.keycheck;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.checks.CheckStatus;
import org.consulkv.node.fence.FencedWriter;
import org.consulkv.node.fence.LeaderFences;
import org.consulkv.node.fence.StaleFenceException;
import org.consulkv.node.keycheck.KeyCheckCalls.AssignmentQuery;
import org.consulkv.node.keycheck.KeyCheckCalls.ResultBatch;
import org.consulkv.node.keycheck.KeyCheckCalls.ResultsStored;
import org.consulkv.node.router.CallForward;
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
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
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

  private CompletableFuture<AssignmentPage> awaitHere(String owner, long digest, String from) {
    var query =
        await(
            Envelope.of(Caller.SYSTEM, CallWorkers::execute),
            new AssignmentQuery(owner, digest, from, ""));
    var page = query.thenApply(Indexed::value);
    var _ = page.whenComplete((_, _) -> query.cancel(false));
    return page;
  }

  /// The barrier keeps a server that lags from starting removed checks, or stopping new ones.
  private CompletableFuture<Indexed<AssignmentPage>> await(
      Envelope envelope, AssignmentQuery query) {
    return server
        .gateway()
        .read(
            envelope,
            new KeyCheckOperations.Assigned(query.node(), query.digest(), query.from()),
            QueryOptions.DEFAULT.blocking(server.replica().index(), MAX_WAIT));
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

    @Override
    public CompletableFuture<Void> report(List<CheckResult> results) {
      return term.report(results);
    }

    @Override
    public Optional<CheckStatus> resumedStatus(String id) {
      return term.status(id).flatMap(CheckStatus::of);
    }
  }

  public void addTo(RpcMethods methods) {
    onAssigned(
        methods,
        KeyCheckCalls.ASSIGNED,
        query -> {
          RpcPeer peer = RpcPeer.current();
          return CallWorkers.envelope(query.token())
              .guardedBy(caller -> claims.requireClientAgent(peer, query.node(), caller.audit()));
        });
    onReport(methods, KeyCheckCalls.REPORT, batch -> agentReport(methods.audit(), batch));
    RpcMethods forServers = methods.openTo(CallerRole.SERVER);
    onAssigned(
        forServers,
        KeyCheckCalls.SERVER_ASSIGNED,
        _ -> Envelope.of(Caller.SYSTEM, CallWorkers::execute));
    onReport(forServers, KeyCheckCalls.SERVER_REPORT, this::serverReport);
  }

  private void onAssigned(
      RpcMethods methods,
      CallMethod<AssignmentQuery, AssignmentPage> method,
      Function<AssignmentQuery, Envelope> envelope) {
    methods.on(
        method.name(),
        request -> {
          AssignmentQuery query = method.decodeRequest(request);
          return RpcErrors.translateBlocking(
              await(envelope.apply(query), query), page -> method.encodeResponse(page.value()));
        });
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

  private CompletableFuture<Long> agentReport(CallAudit audit, ResultBatch batch) {
    RpcPeer peer = RpcPeer.current();
    Envelope arrival = CallWorkers.envelope("");
    Function<AuditTrail, CompletableFuture<Long>> report =
        trail -> {
          claims.requireClientAgent(peer, batch.node(), trail);
          return onLeader(
              KeyCheckCalls.REPORT,
              batch,
              arrival,
              CallWorkers.envelope(batch.token(), peer).auditedBy(trail));
        };
    if (batch.renewFence()) { // Stores nothing, so it is neither limited nor audited.
      return report.apply(AuditTrail.NONE);
    }
    arrival.limitedAs(KeyCheckCalls.REPORT.name(), true);
    return audit.run(
        new CallAudit.Call(
            KeyCheckCalls.REPORT.name(),
            "report",
            peer,
            batch.token(),
            operation(batch)::resources),
        report);
  }

  private CompletableFuture<Long> serverReport(ResultBatch batch) {
    return onLeader(
        KeyCheckCalls.SERVER_REPORT,
        batch,
        Envelope.ofSystem(),
        Envelope.of(Caller.SYSTEM, CallWorkers::execute));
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
      Envelope arrival,
      Envelope caller) {
    var forwarded =
        new ResultBatch(
            batch.node(),
            batch.results(),
            true,
            batch.token(),
            batch.fence(),
            batch.renewFence(),
            batch.formerNode());
    return CallForward.onLeader(
        server.gateway(),
        arrival,
        router,
        batch.onlyLeader() ? null : () -> RemoteKeyCheckClient.call(router, method, forwarded),
        answer -> CompletableFuture.completedFuture(RemoteKeyCheckClient.fenceOf(batch, answer)),
        () -> here(batch, () -> server.gateway().execute(caller, operation(batch))));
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
