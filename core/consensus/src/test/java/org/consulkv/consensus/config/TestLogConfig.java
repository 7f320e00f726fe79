package org.consulkv.consensus.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.consensus.config.RatisLogConfig.Snapshots;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.rpc.RpcLimits;

/// Configurations of logs on the loopback address, with fsync and without TLS.
public final class TestLogConfig {
  private TestLogConfig() {}

  /// A server that starts a cluster by itself.
  public static RatisLogConfig singleServer(String id, int port, Path directory) {
    return member(id, port, directory, List.of(new Peer(id, "127.0.0.1:" + port, true)), 5);
  }

  public static RatisLogConfig member(
      String id, int port, Path directory, List<Peer> initialMembers, int raftMultiplier) {
    return new RatisLogConfig(
        id,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        directory,
        initialMembers,
        true,
        raftMultiplier,
        true,
        () -> Snapshots.DEFAULT,
        LogLimits.DEFAULT,
        Optional::empty,
        RpcLimits.DEFAULT,
        RaftObserver.NONE);
  }

  public static RatisLogConfig withSnapshots(RatisLogConfig config, Snapshots snapshots) {
    return withSnapshots(config, () -> snapshots);
  }

  public static RatisLogConfig withSnapshots(RatisLogConfig config, Supplier<Snapshots> snapshots) {
    return copy(config, snapshots, config.limits(), config.observer());
  }

  public static RatisLogConfig withLimits(RatisLogConfig config, LogLimits limits) {
    return copy(config, config.snapshots(), limits, config.observer());
  }

  public static RatisLogConfig withObserver(RatisLogConfig config, RaftObserver observer) {
    return copy(config, config.snapshots(), config.limits(), observer);
  }

  private static RatisLogConfig copy(
      RatisLogConfig from, Supplier<Snapshots> snapshots, LogLimits limits, RaftObserver observer) {
    return new RatisLogConfig(
        from.id(),
        from.bind(),
        from.directory(),
        from.initialMembers(),
        from.fsync(),
        from.raftMultiplier(),
        from.preVote(),
        snapshots,
        limits,
        from.tls(),
        from.rpc(),
        observer);
  }
}
