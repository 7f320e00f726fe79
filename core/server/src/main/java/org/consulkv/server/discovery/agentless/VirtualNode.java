package org.consulkv.server.discovery.agentless;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateVersion;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;

/// Creates the virtual node for a session that precedes the first agentless registration.
public record VirtualNode(String datacenter, CommandProposer writes, Supplier<Snapshot> state) {
  /// Returns the command that creates a session on the virtual node. If the node can be removed,
  /// that command creates it too. At an earlier state version, a separate one comes first.
  public CompletableFuture<SessionCommand.Create> prepare(Session session, CallerId caller) {
    Snapshot now = state.get();
    if (now.version() >= StateVersion.REMOVABLE_VIRTUAL_NODE) {
      return CompletableFuture.completedFuture(new SessionCommand.Create(session, datacenter));
    }
    var create = new SessionCommand.Create(session);
    // A session with checks can only follow the registration that has created the node.
    return AgentlessNode.of(now).isPresent() || !session.dependencies().isEmpty()
        ? CompletableFuture.completedFuture(create)
        : writes
            .propose(AgentlessCommand.Register.ofNode(datacenter), caller)
            .thenAccept(AgentlessRegistration::requireDone)
            .thenApply(_ -> create);
  }
}
