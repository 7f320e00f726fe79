package org.consulkv.membership.pool;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.environment.process.ServerPort;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.gossip.net.PoolConfig;
import org.consulkv.gossip.net.PoolListener;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.rpc.RpcConnections;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcTls;

/// Opens an agent's gossip pools, and its connections to servers. A process with many agents
/// provides one that shares event loops among them.
///
/// Threading: thread-safe.
public interface AgentNetwork {
  /// Gives each agent its own event loops.
  AgentNetwork DEDICATED =
      new AgentNetwork() {
        @Override
        public GossipPool pool(
            PoolConfig config, Keyring keyring, RandomSource randomSource, PoolListener listener)
            throws IOException {
          return GossipPool.start(config, keyring, new SystemClock(), randomSource, listener);
        }

        @Override
        public RpcClient client(SourceAddress source, Supplier<Optional<RpcTls>> tls) {
          return RpcConnections.start("rpc-client", tls, RpcLimits.DEFAULT)
              .from(source)
              .separatingLargeRequests();
        }
      };

  /// Starts a pool, like [GossipPool#start]. Blocks.
  GossipPool pool(
      PoolConfig config, Keyring keyring, RandomSource randomSource, PoolListener listener)
      throws IOException;

  /// Opens the connections of a client agent.
  ///
  /// @param tls read again for every connection
  RpcClient client(SourceAddress source, Supplier<Optional<RpcTls>> tls);

  /// As [#client], for a server.
  ///
  /// @param reachable whether a server port may be called
  default RpcClient serverClient(
      SourceAddress source,
      Supplier<Optional<RpcTls>> tls,
      Predicate<InetSocketAddress> reachable) {
    return RpcConnections.start("rpc-client", tls, RpcLimits.DEFAULT, reachable).from(source);
  }

  /// As [ServerPort#requireFree].
  default void requireFree(String host, int port) {
    ServerPort.requireFree(host, port);
  }
}
