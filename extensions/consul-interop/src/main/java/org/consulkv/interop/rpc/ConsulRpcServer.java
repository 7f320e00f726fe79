package org.consulkv.interop.rpc;

import org.consulkv.interop.rpc.method.ConsulMethods;
import org.consulkv.interop.rpc.subscribe.Subscriptions;
import org.consulkv.interop.rpc.transport.ConsulProtocol;
import org.consulkv.interop.takeover.ModeController;
import org.consulkv.mesh.MeshExtension;
import org.consulkv.runtime.Agent;

/// Assembles the front end for Consul's client agents.
public final class ConsulRpcServer {
  private ConsulRpcServer() {}

  /// Makes the server port accept Consul's protocol, and the certificates of Consul's agents, until
  /// the agent stops. Call it on a server.
  public static void start(Agent agent, ConsulMethods methods, ModeController modeController) {
    agent.tls().trustAgents(agent.extension(MeshExtension.class).identities()::certifiesAgent);
    var subscriptions = new Subscriptions(agent, methods.subscriptionRead(), methods.peeringRead());
    var protocol =
        new ConsulProtocol(
            agent.server().orElseThrow().replica()::isUnconfirmed,
            methods.forAgents(),
            methods.snapshots(),
            subscriptions::serve);

    agent.rpc().sharePortWith(new VisibleProtocol(protocol, modeController));
    modeController.open();
  }
}
