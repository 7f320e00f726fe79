package org.consulkv.membership.pool;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.environment.AgentException;
import org.consulkv.gossip.swim.Address;
import org.consulkv.membership.ServerInfo;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Joins the servers of the LAN pool to the WAN pool, so that an operator has to join only one of
/// them. It runs when servers join, and once a minute.
///
/// Threading: thread-safe; attempts run on the executor, one at a time.
final class WanAutoJoin implements AutoCloseable {
  static final Duration PERIOD = Duration.ofSeconds(60);

  private static final Logger LOG = LoggerFactory.getLogger("agent.server");

  private final Supplier<List<ServerInfo>> servers;
  private final Supplier<Set<String>> inWan;
  private final Consumer<Address> join;
  private final PeriodicTask task;
  private final RandomSource randomSource;

  /// @param servers of the LAN pool
  /// @param inWan the names of the WAN pool's members that are alive
  /// @param join joins one address, and blocks; fails with an [AgentException]
  WanAutoJoin(
      Supplier<List<ServerInfo>> servers,
      Supplier<Set<String>> inWan,
      Consumer<Address> join,
      Timers timers,
      RandomSource randomSource,
      Executor blockingExecutor) {
    this.servers = servers;
    this.inWan = inWan;
    this.join = join;

    this.randomSource = randomSource;

    task =
        new PeriodicTask(
            "wan_auto_join",
            timers,
            _ -> pause(),
            _ ->
                CompletableFuture.runAsync(this::joinAll, blockingExecutor)
                    .thenApply(_ -> pause()));
    task.startAfter(pause());
  }

  private Duration pause() {
    return PERIOD.plusNanos(randomSource.below(PERIOD.toNanos() / 16));
  }

  /// Joins missing servers in the background.
  void joinMissing() {
    task.wake();
  }

  private void joinAll() {

    Set<String> members = inWan.get();
    servers.get().stream()
        .filter(server -> server.alive() && wanPort(server) > 0)
        .filter(server -> !members.contains(server.name() + "." + server.datacenter()))
        .forEach(this::joinServer);
  }

  private void joinServer(ServerInfo server) {
    try {
      join.accept(Address.of(AddressFormat.ip(server.address().getAddress()), wanPort(server)));
      LOG.atInfo().addKeyValue("server", server.name()).log("joined server to the WAN pool");
    } catch (AgentException e) {
      LOG.atDebug()
          .addKeyValue("server", server.name())
          .addKeyValue("error", e.getMessage())
          .log("failed to join server to the WAN pool");
    }
  }

  /// The server's port in the WAN pool; 0 if it is not a member.
  private static int wanPort(ServerInfo server) {
    try {
      return Integer.parseInt(server.tags().getOrDefault("wan_join_port", "0"));
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  @Override
  public void close() {
    task.close();
  }
}
