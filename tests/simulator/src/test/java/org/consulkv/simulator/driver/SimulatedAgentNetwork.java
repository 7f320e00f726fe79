package org.consulkv.simulator.driver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.gossip.net.PoolConfig;
import org.consulkv.gossip.net.PoolListener;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.membership.pool.AgentNetwork;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.rpc.RpcTls;
import org.consulkv.simulator.machine.Network;
import org.consulkv.simulator.machine.SimulatedEventLoop;
import org.consulkv.simulator.machine.SimulatedProcess;

/// Connects one agent to the simulated [Network].
///
/// Threading: confined to the simulation's thread.
public final class SimulatedAgentNetwork implements AgentNetwork {
  private final SimulatedProcess process;
  private final Calls calls;

  public SimulatedAgentNetwork(SimulatedProcess process, Calls calls) {
    this.process = process;
    this.calls = calls;
  }

  @Override
  public GossipPool pool(
      PoolConfig config, Keyring keyring, RandomSource randomSource, PoolListener listener)
      throws IOException {
    return GossipPool.start(
        withoutSnapshot(config),
        keyring,
        process,
        randomSource,
        listener,
        new SimulatedEventLoop(process),
        () -> {},
        (codec, receiver) ->
            new SimulatedGossip(process, config.bind().getPort(), codec, receiver));
  }

  /// The file of known members has a thread of its own. Agents rejoin through `retry_join` instead.
  private static PoolConfig withoutSnapshot(PoolConfig config) {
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
        null,
        config.rejoinAfterLeave());
  }

  @Override
  public RpcClient client(SourceAddress source, Supplier<Optional<RpcTls>> tls) {
    return new SimulatedRpcClient(process, false, calls);
  }

  @Override
  public RpcClient serverClient(
      SourceAddress source,
      Supplier<Optional<RpcTls>> tls,
      Predicate<InetSocketAddress> reachable) {
    return new SimulatedRpcClient(process, true, calls);
  }

  /// [SimulatedProcess#listen] checks that.
  @Override
  public void requireFree(String host, int port) {}
}
