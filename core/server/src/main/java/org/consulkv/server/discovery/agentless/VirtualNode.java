package org.consulkv.server.discovery.agentless;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;

/// Creates the virtual node for a session that precedes the first agentless registration.
public record VirtualNode(String datacenter, CommandProposer writes, Supplier<Snapshot> state) {
  /// Completes when the node exists.
  public CompletableFuture<Void> create(CallerId caller) {
    return AgentlessNode.of(state.get()).isPresent()
        ? CompletableFuture.completedFuture(null)
        : writes
            .propose(AgentlessCommand.Register.ofNode(datacenter), caller)
            .thenAccept(AgentlessRegistration::requireDone);
  }
}
