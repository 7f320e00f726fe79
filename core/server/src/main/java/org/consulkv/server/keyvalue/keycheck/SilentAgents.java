package org.consulkv.server.keyvalue.keycheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.health.KeyFailure;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// Makes the own checks of keys critical if their agent answers gossip but reports no results, as
/// after the deletion of its token or behind a closed server port. They would keep their status for
/// as long as that lasts.
///
/// An agent that runs checks reports at least every 90 seconds, even without a change. The leader
/// counts its own rounds without a report, so neither a pause nor an election makes an agent look
/// silent. The result [deletes no key][KeyFailure#isInconclusive], and the next report replaces it.
///
/// Threading: [#heard] is thread-safe; [#start] and [#stop] are called one at a time, and one round
/// runs at a time.
public final class SilentAgents {
  private static final Duration ROUND = Duration.ofMinutes(1);
  private static final int MAX_SILENT_ROUNDS = 3;
  private static final int RESULTS_PER_COMMAND = 512;

  /// Sorts after the id of every check.
  private static final String LAST_ID = "~~";

  private static final String OUTPUT =
      KeyFailure.CANNOT_RUN
          + "it has reported no results for 3 minutes; run \"consul doctor\" on that agent";

  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final PeriodicTask task;

  /// The folded names of the nodes that have reported since the last round.
  private final Set<String> heard = ConcurrentHashMap.newKeySet();

  /// The rounds that each live agent with checks has been silent for, by its folded name.
  private volatile Map<String, Integer> silentRounds = Map.of();

  public SilentAgents(CommandProposer writes, Supplier<Snapshot> state, Timers timers) {
    this.writes = writes;
    this.state = state;
    task = PeriodicTask.blocking("silent_agents", timers, Backoff.fixed(ROUND), this::round);
  }

  /// Starts when this server becomes the leader.
  public void start() {
    silentRounds = Map.of();
    task.start();
  }

  public void stop() {
    task.stop();
  }

  /// Records that the agent of a node has reported.
  void heard(String node) {
    String name = FoldedName.fold(node);
    if (silentRounds.containsKey(name)) {
      heard.add(name);
    }
  }

  private Duration round(PeriodicTask.Round round) {
    Snapshot now = state.get();
    var watches = new WatchSet();
    TreeScan<BoundKey> rows = now.everything(BindingTables.OWN_CHECK, watches);
    BoundKey row = rows.next();
    if (row == null) {
      silentRounds = Map.of();
      round.onEnd(watches.onChange(round::endPause)::cancel);
      return PeriodicTask.UNTIL_WOKEN;
    }
    Map<String, Integer> counted = new HashMap<>();
    List<String> silent = new ArrayList<>();
    for (; row != null; row = rows.next()) {
      String node = KeyChecks.of(row).definition().node();
      rows.skipTo(Index.nameKey(node, LAST_ID));
      if (isAlive(now, node)) {
        String name = FoldedName.fold(node);
        int rounds = heard.remove(name) ? 0 : silentRounds.getOrDefault(name, -1) + 1;
        counted.put(name, rounds);
        if (rounds >= MAX_SILENT_ROUNDS) {
          silent.add(node);
        }
      }
    }
    silentRounds = counted;
    heard.retainAll(counted.keySet());
    silent.forEach(node -> fail(node, round));
    return ROUND;
  }

  /// The keys of any other agent are critical already, by a cause that may delete them.
  private static boolean isAlive(Snapshot now, String node) {
    return now.first(
            CatalogTables.CHECK_ID, new NodeScopedId(node, Check.SERF_HEALTH), WatchSet.NONE)
        .filter(check -> check.status().equals(Check.PASSING))
        .isPresent();
  }

  private void fail(String node, PeriodicTask.Round round) {
    Snapshot now = state.get();
    List<List<CheckResult>> batches =
        now.prefix(BindingTables.OWN_CHECK, Index.nameKey(node), WatchSet.NONE).stream()
            .filter(row -> !row.hasTtlCheck() && !isCritical(now, row))
            .map(row -> new CheckResult(row.ownId(), Check.CRITICAL, OUTPUT))
            .gather(Gatherers.windowFixed(RESULTS_PER_COMMAND))
            .toList();
    for (List<CheckResult> batch : batches) {
      if (!heard.contains(FoldedName.fold(node))) {
        round.await(() -> writes.proposeAsLeader(new ExtendedKvCommand.Report(node, batch)));
      }
    }
  }

  private static boolean isCritical(Snapshot now, BoundKey row) {
    return now.first(BindingTables.STATUS_ID, row.key(), WatchSet.NONE)
        .filter(status -> status.history().status().equals(Check.CRITICAL))
        .isPresent();
  }
}
