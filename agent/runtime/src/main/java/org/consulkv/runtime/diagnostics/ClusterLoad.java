package org.consulkv.runtime.diagnostics;

import static org.consulkv.runtime.diagnostics.LoadCalls.CALLERS;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.router.AgentCalls;
import org.consulkv.runtime.diagnostics.LoadCalls.CallersQuery;
import org.consulkv.runtime.diagnostics.LoadCalls.ServerCallers;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.operator.LoadOperations;
import org.consulkv.server.engine.load.CallerRates;

/// Sums the callers of all servers of the datacenter. It needs no leader.
///
/// Threading: immutable.
///
/// @param server empty on a client agent
public record ClusterLoad(String node, Optional<Server> server, ServerLinks links) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// @param callers heaviest first
  public record Report(List<CallerRates> callers, List<Answer> servers) {}

  /// @param error why the server is missing from the sums; empty if it has answered
  public record Answer(String node, List<CallerRates> callers, String error) {}

  /// Lets other agents ask this one, if it is a server.
  public void addTo(RpcMethods methods) {
    server.ifPresent(own ->
        AgentCalls.serve(
            methods, CALLERS, it -> callers(own, it.token()).thenApply(ServerCallers::new)));
  }

  /// @param token needs `operator:read`, which each server checks
  public CompletableFuture<Report> report(String token) {
    CompletableFuture<List<Answer>> others =
        links.callAll(
            CALLERS,
            new CallersQuery(token),
            TIMEOUT,
            (name, found) -> new Answer(name, found.callers(), ""),
            (name, error) -> new Answer(name, List.of(), error));
    if (server.isEmpty()) {
      return others.thenApply(answers -> sum(answers.stream()));
    }
    return callers(server.get(), token)
        .thenApply(found -> new Answer(node, found, ""))
        .exceptionally(failure ->
            new Answer(node, List.of(), String.valueOf(AsyncErrors.cause(failure).getMessage())))
        .thenCombine(others, (own, rest) -> sum(Stream.concat(Stream.of(own), rest.stream())));
  }

  private static CompletableFuture<List<CallerRates>> callers(Server server, String token) {
    return server
        .gateway()
        .execute(CallWorkers.PROCESS.envelope(token), new LoadOperations.Callers());
  }

  private static Report sum(Stream<Answer> answers) {
    List<Answer> all = answers.sorted(Comparator.comparing(Answer::node)).toList();
    return new Report(
        CallerRates.sum(all.stream().flatMap(it -> it.callers().stream()).toList()), all);
  }
}
