package org.consulkv.runtime.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.Server;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs that this server has no leader because it cannot reach a majority of the voters, and which
/// ones are missing: once for each set of them. An ordinary election causes no line.
///
/// Threading: confined to the rounds of its task.
final class MajorityLog {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");
  private static final Duration PERIOD = Duration.ofSeconds(3);

  /// After a start, the others are missing until this server has joined them.
  private static final Duration JOINING = Duration.ofSeconds(10);

  private final UnaryOperator<String> names;
  private List<String> logged = List.of();

  /// @param names returns the name for a node id, also of a server that gossip does not know
  MajorityLog(UnaryOperator<String> names) {
    this.names = names;
  }

  /// @param writer runs the rounds, because the log file may be on a disk that hangs
  static PeriodicTask start(
      Server server, ServerDirectory servers, Timers timers, Executor writer) {
    var log = new MajorityLog(server.conditions().names());
    Runnable round =
        () -> {
          if (server.leader().isPresent()) {
            log.hasLeader();
          } else {
            log.lacksLeader(
                server.status().peers(),
                id -> servers.byId(id).filter(ServerInfo::alive).isPresent());
          }
        };
    PeriodicTask task = PeriodicTask.every("majority_log", timers, PERIOD, round).on(writer);
    task.startAfter(JOINING);
    return task;
  }

  void hasLeader() {
    if (!logged.isEmpty()) {
      logged = List.of();
      LOG.atInfo().log("the cluster has a leader again");
    }
  }

  /// @param alive by node id
  void lacksLeader(List<Peer> peers, Predicate<String> alive) {
    long voters = peers.stream().filter(Peer::voter).count();
    List<String> missing =
        peers.stream()
            .filter(peer -> peer.voter() && !alive.test(peer.id()))
            .map(peer -> names.apply(peer.id()))
            .sorted()
            .toList();
    if (voters - missing.size() <= voters / 2 && !missing.equals(logged)) {
      logged = missing;
      LOG.atError()
          .addKeyValue("missing", String.join(",", missing))
          .addKeyValue("reachable", voters - missing.size())
          .addKeyValue("needed", voters / 2 + 1)
          .addKeyValue(
              "advice", "start the missing servers or repair the network; run consul doctor")
          .log("quorum is lost, so the cluster accepts no writes");
    }
  }
}
