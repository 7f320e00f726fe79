package org.consulkv.app;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.ConsulRpcServer;
import org.consulkv.interop.rpc.method.ConsulMethods;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.runtime.Agent;
import org.consulkv.runtime.takeover.ConsulCalls;

/// Connects a server to the module for Consul's client agents. Every server answers the calls that
/// others forward, but one without `consul_clients.enabled` loads the module only at the first.
///
/// Threading: thread-safe.
final class ConsulAgents {
  private final Agent agent;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<ConsulMethods> methods = new CompletableFuture<>();

  private ConsulAgents(Agent agent) {
    this.agent = agent;
  }

  /// Has no effect on a client agent.
  static void serve(Agent agent) {
    if (agent.server().isEmpty()) {
      return;
    }
    var agents = new ConsulAgents(agent);
    RpcMethods servers = agent.rpc().openTo(CallerRole.SERVER).accepting(Integer.MAX_VALUE);
    servers.on(ConsulCalls.CALL.name(), agents::answer);
    servers.onStream(
        ConsulCalls.SNAPSHOT.name(),
        (in, out) -> agents.load().join().answerForwardedSnapshot(in, out));
    if (agent.config().consulClients().enabled()) {
      ConsulRpcServer.start(agent, agents.load().join());
    }
  }

  /// The thread of the network must not wait for the module, so the sender repeats its call.
  private CompletableFuture<Bytes> answer(Bytes request) {
    if (!load().isDone()) {
      throw new RpcException(Reason.UNREACHABLE, "this server is loading the methods of Consul");
    }
    return methods.join().answerForwarded(request);
  }

  private CompletableFuture<ConsulMethods> load() {
    if (started.compareAndSet(false, true)) {
      var _ = methods.completeAsync(() -> new ConsulMethods(agent), Thread::startVirtualThread);
    }
    return methods;
  }
}
