package org.consulkv.interop;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.ConsulRpcServer;
import org.consulkv.interop.rpc.method.ConsulMethods;
import org.consulkv.interop.takeover.ConsulCalls;
import org.consulkv.interop.takeover.Takeover;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.runtime.Agent;

/// Connects a server to the package `rpc`, which serves Consul's client agents. Every server
/// answers the calls that others forward, but one without `consul_clients.enabled` loads the
/// package only at the first.
///
/// Threading: thread-safe.
final class ConsulAgents {
  private final Agent agent;
  private final Optional<Takeover> takeover;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<ConsulMethods> methods = new CompletableFuture<>();

  private ConsulAgents(Agent agent, Optional<Takeover> takeover) {
    this.agent = agent;
    this.takeover = takeover;
  }

  /// @param agent a server
  /// @param takeover empty without `consul_clients.enabled`
  static void serve(Agent agent, Optional<Takeover> takeover) {
    var agents = new ConsulAgents(agent, takeover);
    RpcMethods servers = agent.rpc().openTo(CallerRole.SERVER).accepting(Integer.MAX_VALUE);
    servers.on(ConsulCalls.CALL.name(), agents::answer);
    servers.onStream(
        ConsulCalls.SNAPSHOT.name(),
        (in, out) -> agents.load().join().answerForwardedSnapshot(in, out));
    takeover.ifPresent(
        it -> ConsulRpcServer.start(agent, agents.load().join(), it.modeController()));
  }

  /// The thread of the network must not wait for the classes to load, so the sender repeats its
  /// call.
  private CompletableFuture<Bytes> answer(Bytes request) {
    if (!load().isDone()) {
      throw new RpcException(Reason.UNREACHABLE, "this server is loading the methods of Consul");
    }
    return methods.join().answerForwarded(request);
  }

  private CompletableFuture<ConsulMethods> load() {
    if (started.compareAndSet(false, true)) {
      var _ =
          methods.completeAsync(
              () -> new ConsulMethods(agent, takeover), Thread::startVirtualThread);
    }
    return methods;
  }
}
