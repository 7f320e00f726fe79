package org.consulkv.interop.rpc.method;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.interop.rpc.transport.Snapshots;
import org.consulkv.interop.takeover.ConsulCalls;
import org.consulkv.interop.takeover.ConsulCalls.ConsulCall;
import org.consulkv.interop.takeover.ConsulCalls.ConsulReply;
import org.consulkv.interop.takeover.ModeController;
import org.consulkv.interop.takeover.Takeover;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.membership.pool.AgentReleases;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcMethods.RpcHandler;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.operation.LengthPrefixed;
import org.consulkv.runtime.Agent;

/// All methods that a connection in Consul's protocol can reach, also through another server.
///
/// Threading: thread-safe.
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

  /// The reads that serve gRPC calls. Agents cannot call them by these names.
  private static final List<String> OF_GRPC =
      List.of(SubscriptionRead.NAME, ExcludedFeatures.PEERING_READ);

  private static final Bytes PONG = new MsgWriter().map(0).toBytes();

  private final Agent agent;
  private final Optional<ModeController> modeController;
  private final Methods methods;
  private final SnapshotMethod snapshots;

  /// @param agent a server
  /// @param takeover empty without `consul_clients.enabled`
  public ConsulMethods(Agent agent, Optional<Takeover> takeover) {
    this(
        agent,
        takeover,
        peer ->
            takeover
                .map(it -> it.cluster().agentReleases().at(peer.ip()))
                .orElse(AgentReleases.UNKNOWN));
  }

  /// @param releases returns the oldest release that a calling agent may have
  public ConsulMethods(
      Agent agent, Optional<Takeover> takeover, Function<RpcPeer, ConsulRelease> releases) {
    this.agent = agent;
    modeController = takeover.map(Takeover::modeController);
    methods = new Methods(agent, releases);
    snapshots = new SnapshotMethod(methods);
    KvMethods.addTo(methods);
    CatalogMethods.addTo(
        methods,
        new RegisteredProxies(() -> HeapShare.PROXIES.bytes() / 8 * 7),
        new EmptyValues(() -> HeapShare.PROXIES.bytes() / 8));
    QueryMethods.addTo(methods);
    AclMethods.addTo(methods);
    OperatorMethods.addTo(methods);
    ConfigMethods.addTo(methods);
    MeshMethods.addTo(methods);
    ExcludedFeatures.addTo(methods);
    CertificateMethods.addTo(methods);
    for (String name : OF_SERVERS) {
      methods.refuse(name, "consul-kv does not work together with Consul servers");
    }
    methods.refuse(
        "Internal.ExportedServicesForPeer", "consul-kv does not support cluster peering");
    methods.refuse(
        "Internal.AssignManualServiceVIPs",
        "consul-kv does not support virtual addresses: use upstreams with a local port");
    methods.refuse(
        "AutoConfig.InitialConfiguration",
        "consul-kv does not support auto_config: use auto_encrypt");
  }

  /// Returns the methods under Consul's names, such as `KVS.Get`. A handler takes the MessagePack
  /// body of a request, and returns that of the reply.
  public RpcMethods forAgents() {

    RpcMethods.Decorator arrivals =
        (name, handler) -> {
          RpcHandler measured = agent.rpc().decorator().decorate(name, handler);
          return name.equals(CertificateMethods.ENROLL) || OF_SERVERS.contains(name)
              ? measured
              : request -> {
                if (modeController.isEmpty()) {
                  return measured.answer(request);
                }
                String address = RpcPeer.current().address();
                boolean first = modeController.get().called(address);
                CompletableFuture<Bytes> answer = measured.answer(request);
                if (first) {
                  AsyncErrors.whenDone(answer, (_, _) -> modeController.get().answered(address));
                }
                return answer;
              };
        };
    RpcMethods port = new RpcMethods(arrivals).behind(agent.rpc().gate()).openTo(CallerRole.AGENT);
    methods.addTo(port, name -> !OF_GRPC.contains(name));
    return port.on("Status.Ping", _ -> CompletableFuture.completedFuture(PONG));
  }

  /// Returns the read of which subscriptions consist, as [SubscriptionRead] describes it.
  public RpcHandler subscriptionRead() {
    return forGrpc(SubscriptionRead.NAME);
  }

  /// Returns the read behind the methods of cluster peering. It replies with an index.
  public RpcHandler peeringRead() {
    return forGrpc(ExcludedFeatures.PEERING_READ);
  }

  private RpcHandler forGrpc(String name) {
    RpcMethods own = new RpcMethods(agent.rpc().decorator()).behind(agent.rpc().gate());
    methods.addTo(own, name::equals);
    return own.handler(name).orElseThrow();
  }

  public Snapshots snapshots() {
    return snapshots;
  }

  /// Answers [ConsulCalls#CALL].
  public CompletableFuture<Bytes> answerForwarded(Bytes encoded) {
    ConsulCall sent = ConsulCalls.CALL.decodeRequest(encoded);
    CompletableFuture<Bytes> call = methods.start(sent);
    // Not `encodeResponse`, which may refuse: the body is built, and may report a write.
    return AsyncErrors.cancelling(
        call,
        call.handle((body, failure) ->
            ConsulCalls.CALL
                .response()
                .toBytes(failure == null ? succeeded(body) : CallForwarder.failed(sent, failure))));
  }

  /// Answers [ConsulCalls#SNAPSHOT]. Blocks.
  public void answerForwardedSnapshot(InputStream in, OutputStream out) throws IOException {
    ConsulCall sent = ConsulCalls.SNAPSHOT.decodeRequest(LengthPrefixed.read(in, _ -> false));
    var hasReplied = new AtomicBoolean();
    try {
      snapshots.exchange(
          sent,
          in,
          body -> {
            hasReplied.set(true);
            out.write(
                LengthPrefixed.of(ConsulCalls.SNAPSHOT.encodeResponse(succeeded(body))).shared());
            return out;
          });
    } catch (RuntimeException failure) {
      if (hasReplied.get()) {
        throw failure;
      }
      out.write(
          LengthPrefixed.of(
                  ConsulCalls.SNAPSHOT.encodeResponse(CallForwarder.failed(sent, failure)))
              .shared());
    }
  }

  private ConsulReply succeeded(Bytes body) {
    return new ConsulReply(body, methods.server.appliedIndex(), "", "");
  }
}
