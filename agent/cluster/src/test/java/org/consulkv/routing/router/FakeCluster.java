package org.consulkv.routing.router;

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
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.routing.router.Router.RouterConfig;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;

/// The environment of a router: servers with the answers that a test sets, and the leader.
public final class FakeCluster implements RpcClient, ServerDirectory, Leadership {
  public static final Duration HOLD = Duration.ofSeconds(7);
  public static final Bytes QUESTION = Bytes.utf8("?");

  public final VirtualTime time;
  public final List<String> asked = new ArrayList<>();
  public final Map<String, Supplier<CompletableFuture<Bytes>>> answers = new HashMap<>();
  public final List<ServerInfo> servers = new ArrayList<>();

  /// The methods of the real servers by their names, and those that were called.
  public final Map<String, RpcMethods> real = new HashMap<>();

  public final List<String> called = new ArrayList<>();

  /// This agent as real servers see it.
  public RpcPeer peer = new RpcPeer("10.0.0.1:1", "", "", false, "");

  /// Calls reach real servers when this has completed.
  public CompletableFuture<?> delivery = CompletableFuture.completedFuture(null);

  public Streams streams =
      (_, _) -> {
        throw new RpcException(Reason.UNREACHABLE, "there are no streams here");
      };
  public Optional<String> leader = Optional.empty();
  public boolean leads;
  public int agents = 1;
  public Runnable leaderReady = () -> {};
  public boolean isStarting;
  public int leaderLookups;

  RpcRateLimiter rateLimiter = RpcRateLimiter.NONE;

  public FakeCluster() {
    this(new VirtualTime());
  }

  public FakeCluster(VirtualTime time) {
    this.time = time;
  }

  /// The router of a server.
  public Router router(long seed, int held) {
    return router(seed, held, this);
  }

  public Router router(long seed, int held, Leadership leadership) {
    return new Router(
        this,
        this,
        leadership,
        new RouterConfig("dc1", HOLD, Duration.ofMinutes(2), held, () -> agents),
        time,
        time,
        new SeededRandomSource(seed),
        rateLimiter,
        _ -> {});
  }

  /// Adds a server that answers with these methods.
  public void server(String name, String datacenter, RpcMethods methods) {
    servers.add(known(name, datacenter, true));
    real.put(name, methods);
  }

  /// Adds a server that answers with its name.
  public void server(String name, String datacenter) {
    servers.add(known(name, datacenter, true));
    answers.put(name, () -> CompletableFuture.completedFuture(Bytes.utf8(name)));
  }

  public void dead(String name) {
    servers.replaceAll(
        server -> server.name().equals(name) ? known(name, server.datacenter(), false) : server);
  }

  public void fails(String name, Reason reason) {
    answers.put(
        name, () -> CompletableFuture.failedFuture(new RpcException(reason, "as the test says")));
  }

  /// The answer of a server to a streaming request.
  public interface Streams {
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
  public boolean isStarting() {
    return isStarting;
  }

  @Override
  public Optional<InetSocketAddress> leader() {
    leaderLookups++;
    return leader.map(FakeCluster::address);
  }

  @Override
  public void onLeaderReady(Runnable listener) {
    leaderReady = listener;
  }

  @Override
  public void close() {}
}
