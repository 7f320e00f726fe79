package org.consulkv.node.router;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.cluster.ServerDirectory;
import org.consulkv.node.cluster.ServerInfo;
import org.consulkv.node.keycheck.NodeKeyChecks;
import org.consulkv.node.router.Router.Leadership;
import org.consulkv.node.router.Router.RouterConfig;
import org.consulkv.node.sync.NodeCatalog;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;

/// The environment of a router: servers with the answers that a test sets, and the leader.
public final class FakeCluster implements RpcClient, ServerDirectory, Leadership {
  static final Duration HOLD = Duration.ofSeconds(7);
  static final Bytes QUESTION = Bytes.utf8("?");

  final VirtualTime time = new VirtualTime();
  final List<String> asked = new ArrayList<>();
  final Map<String, Supplier<CompletableFuture<Bytes>>> answers = new HashMap<>();
  final List<ServerInfo> servers = new ArrayList<>();

  /// The methods of the real servers by their names, and those that were called.
  final Map<String, RpcMethods> real = new HashMap<>();

  final List<String> called = new ArrayList<>();

  /// This agent as real servers see it.
  RpcPeer peer = new RpcPeer("10.0.0.1:1", "", "");

  /// Calls reach real servers when this has completed.
  CompletableFuture<?> delivery = CompletableFuture.completedFuture(null);

  Streams streams =
      (_, _) -> {
        throw new RpcException(Reason.UNREACHABLE, "there are no streams here");
      };
  Optional<String> leader = Optional.empty();
  boolean leads;
  int agents = 1;

  Router router(long seed, int held) {
    return new Router(
        this,
        this,
        this,
        new RouterConfig("dc1", HOLD, Duration.ofMinutes(2), held, () -> agents),
        time,
        time,
        new SeededRandomSource(seed),
        RpcRateLimiter.NONE,
        _ -> {});
  }

  /// The remote operations of a server that has no peers.
  public static Cluster alone(Server server) {
    var network = new FakeCluster();
    network.leads = true;
    return operations(network.router(1, 100), Optional.of(server), new RpcMethods());
  }

  /// The operations for the catalog and for key checks, all on the calling thread. Only the node
  /// `node1` may be claimed.
  static Cluster operations(Router router, Optional<Server> server, RpcMethods methods) {
    var cluster = new Cluster(router, server, methods, _ -> Runnable::run);
    cluster.add(NodeCatalog.OPERATIONS);
    cluster.add(
        NodeKeyChecks.operations((node, _, _) -> {
          if (!node.equals("node1")) {
            throw new ApiException(ErrorKind.FORBIDDEN, "another node");
          }
        }));
    return cluster;
  }

  /// The catalog of the agent `node1`, which has no token.
  public static NodeCatalog catalog(Cluster cluster) {
    return new NodeCatalog(
        cluster, new FencedWriter(cluster, "node1", () -> ""), "node1", () -> "", _ -> {});
  }

  /// Adds a server that answers with these methods.
  void server(String name, String datacenter, RpcMethods methods) {
    servers.add(known(name, datacenter, true));
    real.put(name, methods);
  }

  /// Adds a server that answers with its name.
  void server(String name, String datacenter) {
    servers.add(known(name, datacenter, true));
    answers.put(name, () -> CompletableFuture.completedFuture(Bytes.utf8(name)));
  }

  void dead(String name) {
    servers.replaceAll(
        server -> server.name().equals(name) ? known(name, server.datacenter(), false) : server);
  }

  void fails(String name, Reason reason) {
    answers.put(
        name, () -> CompletableFuture.failedFuture(new RpcException(reason, "as the test says")));
  }

  RoutedCall routedCall(boolean repeatable) {
    return new RoutedCall("api", QUESTION, repeatable, Duration.ofSeconds(10), time.nanos());
  }

  /// The answer of a server to a streaming request.
  interface Streams {
    InputStream answer(String server, InputStream request) throws IOException;
  }

  private static ServerInfo known(String name, String datacenter, boolean alive) {
    return new ServerInfo(
        name, name, datacenter, address(name), alive, true, 0, false, "1", new TreeMap<>());
  }

  private static InetSocketAddress address(String name) {
    return InetSocketAddress.createUnresolved(name, 8300);
  }

  @Override
  public CompletableFuture<Bytes> call(
      InetSocketAddress to, String method, Bytes request, Duration timeout) {
    asked.add(to.getHostString());
    RpcMethods methods = real.get(to.getHostString());
    if (methods != null) {
      called.add(method);
      Supplier<CompletableFuture<Bytes>> send =
          () -> peer.calls(() -> methods.handler(method).orElseThrow().answer(request));
      return delivery.isDone() ? AsyncErrors.attempt(send) : delivery.thenCompose(_ -> send.get());
    }
    return answers
        .getOrDefault(
            to.getHostString(),
            () ->
                CompletableFuture.failedFuture(
                    new RpcException(Reason.UNREACHABLE, "connection refused")))
        .get();
  }

  @Override
  public InputStream exchange(InetSocketAddress to, String method, InputStream request)
      throws IOException {
    asked.add(to.getHostString());
    return streams.answer(to.getHostString(), request);
  }

  @Override
  public List<ServerInfo> servers() {
    return servers("dc1");
  }

  @Override
  public List<ServerInfo> servers(String datacenter) {
    return servers.stream().filter(server -> server.datacenter().equals(datacenter)).toList();
  }

  @Override
  public List<String> datacenters() {
    return servers.stream().map(ServerInfo::datacenter).distinct().sorted().toList();
  }

  @Override
  public Optional<ServerInfo> byId(String id) {
    return servers.stream().filter(server -> server.id().equals(id)).findFirst();
  }

  @Override
  public void onChange(Runnable listener) {}

  @Override
  public boolean leads() {
    return leads;
  }

  @Override
  public Optional<InetSocketAddress> leader() {
    return leader.map(FakeCluster::address);
  }

  @Override
  public void close() {}
}
