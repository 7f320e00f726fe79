package org.consulkv.node.keycheck;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.node.keycheck.KeyCheckCalls.AssignmentQuery;
import org.consulkv.node.keycheck.KeyCheckCalls.ResultBatch;
import org.consulkv.node.keycheck.KeyCheckCalls.ResultsStored;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.ports.Bytes;
import org.consulkv.server.keycheck.AssignmentPage;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;

/// Calls the servers of a client agent.
///
/// Threading: thread-safe.
///
/// @param token returns the secret of the agent's token
public record RemoteKeyCheckClient(Router router, String node, Supplier<String> token)
    implements KeyCheckClient {
  /// Limit for an answer, on top of the time that a blocking query may wait.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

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
    var batch = new ResultBatch(node, results, false, token.get());
    return router.toServer(call(router, KeyCheckCalls.REPORT, batch)).thenAccept(_ -> {});
  }

  static RoutedCall call(
      Router router, CallMethod<ResultBatch, ResultsStored> method, ResultBatch batch) {
    return new RoutedCall(
        method.name(), method.encodeRequest(batch), true, TIMEOUT, router.nanos());
  }
}
