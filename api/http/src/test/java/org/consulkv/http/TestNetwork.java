package org.consulkv.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.base.binary.Bytes;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcMethods.RpcStreamHandler;
import org.consulkv.routing.router.Positions;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.routing.router.Router.RouterConfig;
import org.consulkv.routing.router.RpcRateLimiter;
import org.consulkv.testkit.time.VirtualTime;

/// Connects agents in memory, without sockets.
public final class TestNetwork implements ServerDirectory, RpcClient {
  private final List<ServerInfo> known = new CopyOnWriteArrayList<>();
  private final Map<InetSocketAddress, RpcMethods> services = new ConcurrentHashMap<>();
  private final Map<String, RpcMethods> disconnected = new ConcurrentHashMap<>();
  private final Set<String> calls = ConcurrentHashMap.newKeySet();
  private final Queue<CompletableFuture<Bytes>> open = new ConcurrentLinkedQueue<>();
  private volatile Duration timeout = Duration.ZERO;

  private static InetSocketAddress address(String name) {
    return InetSocketAddress.createUnresolved(name, 8300);
  }

  /// Adds a server that others can call.
  void add(String name, String datacenter, RpcMethods answers) {
    add(name, datacenter, answers, Map.of());
  }

  void add(String name, String datacenter, RpcMethods answers, Map<String, String> tags) {
    services.put(address(name), answers);
    known.add(
        new ServerInfo(
            name, name, datacenter, address(name), true, true, 0, false, "1", new TreeMap<>(tags)));
  }

  /// Makes new calls to a server fail. Calls that wait for it do not notice.
  void disconnect(String name) {
    disconnected.computeIfAbsent(name, _ -> services.remove(address(name)));
  }

  void reconnect(String name) {
    services.put(address(name), Objects.requireNonNull(disconnected.remove(name)));
  }

  /// Fails the calls that wait, as lost connections would.
  void dropCalls() {
    open.forEach(call -> call.completeExceptionally(new RpcException(Reason.LOST, "closed")));
  }

  public static Positions positionsOfAClientAgent() {
    Router router = new TestNetwork().router("dc1", Leadership.NONE, new VirtualTime());
    return new Positions(router, Optional.empty());
  }

  /// The router of an agent in this datacenter.
  Router router(String datacenter, Leadership leadership, Timers timers) {
    return router(datacenter, leadership, timers, Duration.ofSeconds(7));
  }

  Router router(String datacenter, Leadership leadership, Timers timers, Duration holdTimeout) {
    return new Router(
        this,
        this,
        leadership,
        RouterConfig.of(datacenter, holdTimeout, () -> 1),
        new SystemClock(),
        timers,
        new SystemRandomSource(),
        RpcRateLimiter.NONE,
        _ -> {});
  }

  /// The view of an agent for which this server is the leader.
  static Leadership led(String name) {
    return new Leadership() {
      @Override
      public boolean leads() {
        return false;
      }

      @Override
      public Optional<InetSocketAddress> leader() {
        return Optional.of(address(name));
      }
    };
  }

  /// The methods that were called.
  Set<String> calls() {
    return calls;
  }

  /// The timeout of the last call.
  Duration timeout() {
    return timeout;
  }

  @Override
  public CompletableFuture<Bytes> call(
      InetSocketAddress to, String method, Bytes request, Duration timeout) {
    this.timeout = timeout;
    calls.add(method);
    RpcMethods other = services.get(to);
    if (other == null) {
      return CompletableFuture.failedFuture(
          new RpcException(Reason.UNREACHABLE, "there is nobody at " + to));
    }
    try {
      CompletableFuture<Bytes> answer =
          other.handler(method).orElseThrow(() -> RpcMethods.missing("")).answer(request);
      if (!answer.isDone()) {
        open.add(answer);
      }
      return answer;
    } catch (RpcException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public InputStream exchange(InetSocketAddress to, String method, InputStream request)
      throws IOException {
    RpcMethods other = services.get(to);
    if (other == null) {
      throw new RpcException(Reason.UNREACHABLE, "there is nobody at " + to);
    }
    RpcStreamHandler handler = other.stream(method).orElseThrow();
    // As on a real connection, the whole request is sent before the response is read.
    InputStream sent = new ByteArrayInputStream(request.readAllBytes());
    Pipe answer = Pipe.open(); // any thread may read it
    Thread.startVirtualThread(() -> {
      try (OutputStream out = Channels.newOutputStream(answer.sink())) {
        handler.answer(sent, out);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    });
    return Channels.newInputStream(answer.source());
  }

  @Override
  public List<ServerInfo> servers() {
    return servers("dc1");
  }

  @Override
  public List<ServerInfo> servers(String datacenter) {
    return known.stream().filter(server -> server.datacenter().equals(datacenter)).toList();
  }

  @Override
  public List<String> datacenters() {
    return known.stream().map(ServerInfo::datacenter).distinct().sorted().toList();
  }

  @Override
  public Optional<ServerInfo> byId(String id) {
    return known.stream().filter(server -> server.id().equals(id)).findFirst();
  }

  @Override
  public void onChange(Runnable listener) {}

  @Override
  public void close() {}
}
