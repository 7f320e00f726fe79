package org.consulkv.benchmarks.fleet;

import io.netty.channel.EventLoopGroup;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.gossip.net.PoolConfig;
import org.consulkv.gossip.net.PoolListener;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.membership.pool.AgentNetwork;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.rpc.RpcConnections;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcTls;
import org.consulkv.rpc.SocketTransport;

/// The event loops of all agents. Observes their gossip and counts their calls.
///
/// Threading: thread-safe.
final class SharedNetwork implements AgentNetwork, AutoCloseable {
  private static final int LOOPS = Runtime.getRuntime().availableProcessors();

  /// The scheduler divides the processors among threads. With few loops, the gossip of all agents
  /// would get no more than one busy thread of a server.
  private static final int GOSSIP_LOOPS = Math.max(16, LOOPS);

  private final EventLoopGroup gossip = SocketTransport.NIO.loops("gossip", GOSSIP_LOOPS);
  private final EventLoopGroup rpc = SocketTransport.best().loops("rpc-client", LOOPS);
  private final Map<String, GossipPool> pools = new ConcurrentHashMap<>();

  /// The members that some agent has declared failed.
  final Set<String> declaredFailed = ConcurrentHashMap.newKeySet();

  /// Attempts, including those that reach no server.
  final LongAdder calls = new LongAdder();

  /// Of requests and responses, without their frames.
  final LongAdder callBytes = new LongAdder();

  @Override
  public GossipPool pool(
      PoolConfig config, Keyring keyring, RandomSource randomSource, PoolListener listener)
      throws IOException {
    PoolListener observer =
        event -> {
          if (event instanceof PoolEvent.Failed(var member)) {
            declaredFailed.add(member.name());
          }
          listener.onPoolEvent(event);
        };
    GossipPool pool =
        GossipPool.start(
            uncompressed(config),
            keyring,
            new SystemClock(),
            randomSource,
            observer,
            gossip.next(),
            () -> pools.remove(config.name()));
    pools.put(config.name(), pool);
    return pool;
  }

  /// Compressing would be a large part of the agents' work while they join.
  private static PoolConfig uncompressed(PoolConfig config) {
    return new PoolConfig(
        config.serf(),
        config.name(),
        config.bind(),
        config.advertise(),
        config.tags(),
        config.versions(),
        false,
        config.encryption(),
        config.streamTimeout(),
        config.admission(),
        config.snapshot(),
        config.rejoinAfterLeave());
  }

  /// The members according to an agent; none unless it runs.
  List<Member> members(String agent) {
    GossipPool pool = pools.get(agent);
    return pool == null ? List.of() : pool.members();
  }

  @Override
  public RpcClient client(SourceAddress source, Supplier<Optional<RpcTls>> tls) {
    return new CountingClient(RpcConnections.on(rpc, tls, RpcLimits.DEFAULT).from(source));
  }

  @Override
  public void close() {
    var _ = gossip.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    var _ = rpc.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private final class CountingClient implements RpcClient {
    private final RpcClient client;

    CountingClient(RpcClient client) {
      this.client = client;
    }

    @Override
    public CompletableFuture<Bytes> call(
        InetSocketAddress to, String method, Bytes request, Duration timeout) {
      calls.increment();
      CompletableFuture<Bytes> call = client.call(to, method, request, timeout);
      var _ =
          call.thenAccept(response -> callBytes.add((long) request.length() + response.length()));
      return call;
    }

    @Override
    public InputStream exchange(InetSocketAddress to, String method, InputStream request)
        throws IOException {
      calls.increment();
      return new FilterInputStream(client.exchange(to, method, request)) {
        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
          int count = super.read(target, offset, length);
          callBytes.add(Math.max(0, count));
          return count;
        }
      };
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
