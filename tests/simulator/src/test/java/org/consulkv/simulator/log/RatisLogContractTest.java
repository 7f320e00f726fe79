package org.consulkv.simulator.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.RatisLog;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.io.TempDir;

@IntegrationTier
class RatisLogContractTest extends LogContract {
  private static final RatisLogConfig.Snapshots ON_REQUEST =
      new RatisLogConfig.Snapshots(Long.MAX_VALUE, Duration.ofHours(1), 0);

  private final Map<String, Integer> ports = new ConcurrentHashMap<>();
  private final Set<String> isolated = ConcurrentHashMap.newKeySet();
  private final Path directory;

  RatisLogContractTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Override
  ReplicatedLog<Integer> open(String id, List<Peer> initialMembers, Commands state) {
    var config =
        new RatisLogConfig(
            id,
            socketAddress(id),
            directory.resolve(id),
            initialMembers,
            true,
            RAFT_MULTIPLIER,
            true,
            () -> ON_REQUEST,
            LogLimits.DEFAULT,
            Optional::empty,
            RpcLimits.DEFAULT,
            RaftObserver.NONE);
    try {
      RatisLog<Integer> log =
          RatisLog.start(
              config,
              state,
              AsyncErrors::report,
              other -> Optional.of(socketAddress(other)),
              new RpcMethods(),
              new Isolation(id));
      log.opened().join();
      return log;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private InetSocketAddress socketAddress(String id) {
    return new InetSocketAddress(
        InetAddress.getLoopbackAddress(), ports.computeIfAbsent(id, _ -> FreePort.next()));
  }

  @Override
  String address(String id) {
    return "127.0.0.1:" + socketAddress(id).getPort();
  }

  @Override
  void setIsolated(String id, boolean isIsolated) {
    boolean _ = isIsolated ? isolated.add(id) : isolated.remove(id);
  }

  @Override
  void await(String what, BooleanSupplier condition) {
    Await.until(Duration.ofMinutes(1), condition, () -> what);
  }

  /// Sends and accepts no Raft messages while its server is isolated.
  private final class Isolation implements RaftPeerFilter {
    private final String id;

    Isolation(String id) {
      this.id = id;
    }

    @Override
    public Bytes identity() {
      return Bytes.utf8(id);
    }

    @Override
    public boolean accepts(Bytes other) {
      return isMember() && !isolated.contains(other.toUtf8());
    }

    @Override
    public boolean mayVote() {
      return true;
    }

    @Override
    public boolean isMember() {
      return !isolated.contains(id);
    }

    @Override
    public void refusedBy(String serverId) {}
  }
}
