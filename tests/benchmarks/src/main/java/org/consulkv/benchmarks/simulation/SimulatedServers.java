package org.consulkv.benchmarks.simulation;

import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.Address;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.server.ClusterContext;
import org.consulkv.server.Server;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.jspecify.annotations.Nullable;

/// One real server with a log in memory, which answers at the addresses of all three.
///
/// Threading: confined to the simulation's thread; answers arrive on any thread and are passed to
/// it.
final class SimulatedServers implements RpcClient {
  /// The time without a leader, as in the row `cluster-failover`.
  private static final Duration ELECTION = Duration.ofSeconds(1);

  private static final Leadership ALWAYS =
      new Leadership() {
        @Override
        public boolean leads() {
          return true;
        }

        @Override
        public Optional<InetSocketAddress> leader() {
          return Optional.empty();
        }
      };

  final Traffic calls;
  final Store store = new Store();

  private final Network network;
  private final ServerCpu cpu;
  private final DirectLog<Outcome> log = new DirectLog<>(store);
  private final RpcMethods methods = new RpcMethods();

  /// The calls that each server is working on.
  private final List<Set<Call>> open = new ArrayList<>();

  /// @param result for the caller
  /// @param answer of the server
  private record Call(CompletableFuture<Bytes> result, CompletableFuture<Bytes> answer) {}

  /// @param self the server whose view of the pool `members` is
  public SimulatedServers(Network network, Machine self, ClusterMembers members, ServerCpu cpu) {
    this.network = network;
    this.cpu = cpu;
    calls = new Traffic(network.time);
    Server server =
        Server.start(
            log,
            store,
            network.time,
            cpu.measured(network.time),
            network.random,
            ProcessResources.system(),
            ServerConfig.of(self.name(), self.id(), Machine.DATACENTER, self.ip()),
            ClusterContext.of(members));
    Router router = SimulatedAgent.router(network, self, this, _ -> false, ALWAYS);

    var _ = SimulatedAgent.operations(router, Optional.of(server), methods);
    methods.on(ServiceWatch.METHOD, request -> ServiceWatch.answer(server, request));
    for (int i = 0; i < Machine.SERVERS; i++) {
      open.add(new LinkedHashSet<>());
    }
  }

  void loseLeader() {
    log.lead(false);
  }

  void elect() {
    cpu.measured(network.time).after(ELECTION, () -> log.lead(true));
  }

  /// Resets the connections of a server that was killed.
  void disconnect(Machine server) {
    var lost = new RpcException(Reason.LOST, "connection reset");
    for (Call call : open.get(server.number())) {
      call.answer().cancel(false);
      network.later(() -> call.result().completeExceptionally(lost));
    }
    open.get(server.number()).clear();
  }

  @Override
  public CompletableFuture<Bytes> call(
      InetSocketAddress to, String method, Bytes request, Duration timeout) {
    CompletableFuture<Bytes> result = new CompletableFuture<>();
    Machine server = network.at(Address.of(to));
    network.later(() -> {
      if (network.runs(server)) {
        calls.count(request.length());
        cpu.measure(() -> handle(server, method, request, result));
      } else {
        result.completeExceptionally(new RpcException(Reason.UNREACHABLE, "connection refused"));
      }
    });
    return result;
  }

  private void handle(
      Machine server, String method, Bytes request, CompletableFuture<Bytes> result) {
    CompletableFuture<Bytes> answer = methods.handler(method).orElseThrow().answer(request);
    Call call = new Call(result, answer);
    open.get(server.number()).add(call);
    var _ =
        answer.whenComplete(
            (response, failure) -> network.later(() -> deliver(server, call, response, failure)));
  }

  private void deliver(
      Machine server, Call call, @Nullable Bytes response, @Nullable Throwable failure) {
    if (!open.get(server.number()).remove(call)) {
      return;
    }
    if (response == null) {
      call.result().completeExceptionally(failure);
    } else {
      calls.countAnswer(response.length());
      call.result().complete(response);
    }
  }

  @Override
  public InputStream exchange(InetSocketAddress to, String method, InputStream request) {
    throw new UnsupportedOperationException("the simulated agents send no streams");
  }

  @Override
  public void close() {}
}
