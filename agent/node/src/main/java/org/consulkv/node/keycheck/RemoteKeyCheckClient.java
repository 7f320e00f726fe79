package org.consulkv.node.keycheck;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.fence.FencedWriter;
import org.consulkv.node.fence.LeaderFences;
import org.consulkv.node.fence.StaleFenceException;
import org.consulkv.node.keycheck.KeyCheckCalls.AssignmentQuery;
import org.consulkv.node.keycheck.KeyCheckCalls.ResultBatch;
import org.consulkv.node.keycheck.KeyCheckCalls.ResultsStored;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.keyvalue.keycheck.AssignmentPage;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;

/// Calls the servers of a client agent.
///
/// Threading: thread-safe.
public final class RemoteKeyCheckClient implements KeyCheckClient.OfNode {
  /// Limit for an answer, on top of the time that a blocking query may wait.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Router router;
  private final String node;
  private final Supplier<String> token;
  private final FencedWriter writer;

  /// @param token returns the secret of the agent's token
  public RemoteKeyCheckClient(Router router, String node, Supplier<String> token) {
    this.router = router;
    this.node = node;
    this.token = token;
    writer = new FencedWriter(() -> send(List.of(), LeaderFences.NONE, true), router::nanos);
  }

  /// The writer for all writes of this agent, including those to the catalog.
  public FencedWriter writer() {
    return writer;
  }

  @Override
  public CompletableFuture<AssignmentPage> awaitAssigned(long digest, String from) {
    return awaitAssigned(
        router, KeyCheckCalls.ASSIGNED, new AssignmentQuery(node, digest, from, token.get()));
  }

  static CompletableFuture<AssignmentPage> awaitAssigned(
      Router router, CallMethod<AssignmentQuery, AssignmentPage> method, AssignmentQuery query) {
    Bytes request = method.encodeRequest(query);
    CompletableFuture<Bytes> answer =
        router.toServer(
            new RoutedCall(method.name(), request, true, MAX_WAIT.plus(TIMEOUT), router.nanos()));
    CompletableFuture<AssignmentPage> page = answer.thenApply(method::decodeResponse);
    var _ = page.whenComplete((_, _) -> answer.cancel(false));
    return page;
  }

  @Override
  public CompletableFuture<Void> report(List<CheckResult> results) {
    return writer.write(fence -> send(results, fence, false).thenAccept(_ -> {}));
  }

  @Override
  public CompletableFuture<Void> moveFrom(String formerNode) {
    return send(new ResultBatch(
            node, List.of(), false, token.get(), LeaderFences.NONE, false, formerNode))
        .thenAccept(_ -> {});
  }

  private CompletableFuture<Long> send(List<CheckResult> results, long fence, boolean renew) {
    return send(new ResultBatch(node, results, false, token.get(), fence, renew, ""));
  }

  private CompletableFuture<Long> send(ResultBatch batch) {
    return router
        .toServer(call(router, KeyCheckCalls.REPORT, batch))
        .thenApply(response -> fenceOf(batch, response));
  }

  /// Returns the new fence in a response, if one was requested.
  ///
  /// @throws StaleFenceException if the results were not stored
  static long fenceOf(ResultBatch batch, Bytes response) {
    ResultsStored stored = KeyCheckCalls.REPORT.decodeResponse(response);
    if (stored.staleFence()) {
      throw new StaleFenceException();
    }
    if (!batch.formerNode().isEmpty() && !stored.moved()) {
      throw new ApiException(ErrorKind.REFUSED, "a server runs an older release; upgrade it");
    }
    return stored.fence();
  }

  static RoutedCall call(
      Router router, CallMethod<ResultBatch, ResultsStored> method, ResultBatch batch) {
    return new RoutedCall(
        method.name(),
        method.encodeRequest(batch),
        batch.fence() == LeaderFences.NONE,
        TIMEOUT,
        router.nanos());
  }
}
