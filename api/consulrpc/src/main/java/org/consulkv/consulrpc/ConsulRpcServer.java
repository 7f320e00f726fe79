package org.consulkv.consulrpc;

import org.consulkv.consulrpc.api.ApiClient;
import org.consulkv.consulrpc.method.ConsulMethods;
import org.consulkv.consulrpc.subscribe.Subscriptions;
import org.consulkv.consulrpc.transport.ConsulProtocol;
import org.consulkv.http.HttpServer;
import org.consulkv.node.Agent;
import org.consulkv.node.takeover.ModeController;
import org.consulkv.ports.rpc.RpcMethods;

/// Assembles the front end for Consul's client agents.
public final class ConsulRpcServer {
  private ConsulRpcServer() {}

  /// Makes the server port accept Consul's protocol until the agent stops. Call it on a server.
  public static void start(Agent agent, HttpServer http) {
    var api = new ApiClient(agent.rpc(), agent.config().node().datacenter());
    RpcMethods methods = ConsulMethods.of(agent, http, api);
    var subscriptions = new Subscriptions(agent, api);
    var protocol = new ConsulProtocol(methods, api::stream, subscriptions::serve);
    ModeController modeController = agent.takeover().orElseThrow().modeController();
    agent.rpc().sharePortWith(new VisibleProtocol(protocol, modeController));
    modeController.open();
  }
}
