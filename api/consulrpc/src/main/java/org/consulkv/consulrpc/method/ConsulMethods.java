package org.consulkv.consulrpc.method;

import java.util.List;
import java.util.Optional;
import org.consulkv.config.AgentConfig;
import org.consulkv.consulrpc.api.ApiClient;
import org.consulkv.consulrpc.route.InternalRoutes;
import org.consulkv.consulrpc.route.RegisteredProxies;
import org.consulkv.http.HttpServer;
import org.consulkv.http.route.ApiConfig;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.node.Agent;
import org.consulkv.node.takeover.ModeController;
import org.consulkv.node.takeover.Takeover;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;

/// All methods that a connection in Consul's protocol can reach.

public final class ConsulMethods {
  /// The methods that only servers of Consul call.
  private static final List<String> OF_SERVERS =
      List.of(
          "ACL.PolicyBatchRead",
          "ACL.TokenBatchRead",
          "ConfigEntry.ListAll",
          "ConnectCA.SignIntermediate",
          "FederationState.Apply",
          "PreparedQuery.ExecuteRemote",
          "Status.RaftStats");

  private ConsulMethods() {}

  /// Returns the methods under Consul's names, such as `KVS.Get`. A handler takes the MessagePack
  /// body of a request, and returns that of the reply. Adds the routes that they need to the API.
  public static RpcMethods of(Agent agent, HttpServer http, ApiClient api) {
    var proxies = new RegisteredProxies(HeapShare.PROXIES::bytes);
    http.serveToAgents(reading -> InternalRoutes.of(reading, agent, proxies));
    Optional<ModeController> modeController = agent.takeover().map(Takeover::modeController);
    RpcMethods.Decorator arrivals =
        (name, handler) ->
            name.equals(CertificateMethods.ENROLL) || OF_SERVERS.contains(name)
                ? handler
                : request -> {
                  modeController.ifPresent(it -> it.called(RpcPeer.current().address()));
                  return handler.answer(request);
                };
    RpcMethods methods =
        new RpcMethods(arrivals).behind(agent.rpc().gate()).openTo(CallerRole.AGENT);
    AgentConfig config = agent.config();
    var translations = new Methods(methods, api, config.node().datacenter());
    KvMethods.addTo(translations, ApiConfig.of(config));
    CatalogMethods.addTo(translations, proxies);
    AclMethods.addTo(translations, config.acl().enabled());
    OperatorMethods.addTo(translations);
    ConfigMethods.addTo(translations);
    MeshMethods.addTo(translations);
    CertificateMethods.addTo(translations, agent);
    for (String name : OF_SERVERS) {
      translations.refuse(
          name, "consul-kv does not work together with servers of HashiCorp Consul");
    }
    translations.refuse(
        "AutoConfig.InitialConfiguration",
        "consul-kv does not support auto_config: use auto_encrypt");
    return methods;
  }
}
