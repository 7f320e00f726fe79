package org.consulkv.simulator.workload.watch;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consulkv.ports.Invariant;
import org.consulkv.server.Server;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.state.Snapshot;
import org.consulkv.state.store.Store;

/// Every state that the cluster has committed, with the time of its commit. A store outside the
/// cluster applies the log, so no server is ever ahead of it.
///
/// States are named by their index, which counts commands and jumps at a restore.
///
/// Threading: confined to the simulation's thread.
public final class CommittedStates {
  private final NavigableMap<Long, Snapshot> states = new TreeMap<>();

  /// The index of the latest state at each time of a commit.
  private final NavigableMap<Long, Long> byTime = new TreeMap<>();

  private final SimulatedCluster cluster;
  private long applied;

  CommittedStates(SimulatedCluster cluster) {
    this.cluster = cluster;
    states.put(0L, new Store().snapshot());
    observe(
        cluster,
        state -> {
          noteApplied();
          if (state.index() > latest()) {
            Invariant.check(
                state.index() == latest() + 1 || state.index() == state.restoreIndex(),
                "state %d skips an index",
                state.index());
            states.put(state.index(), state);
            byTime.put(cluster.world().nowNanos(), state.index());
          }
        });
  }

  /// Shows the state after each command, from the first, at the time of its commit.
  public static void observe(SimulatedCluster cluster, Consumer<Snapshot> observer) {
    var store = new Store();
    cluster
        .logs()
        .observeCommits((command, term) -> {
          store.enterTerm(term);
          var _ = store.apply(List.of(command));
          observer.accept(store.snapshot());
        });
  }

  long latest() {
    return states.lastKey();
  }

  /// The index of the latest state that a server is known to have had. Later writes cannot have
  /// been acknowledged, unless their server has crashed since.
  long latestApplied() {
    noteApplied();
    return applied;
  }

  /// The index of the oldest state among the servers that consider themselves the leader; the
  /// latest index if there is none.
  long oldestOfLeaders() {
    return cluster.servers().stream()
        .flatMap(node -> node.server().stream())
        .filter(Server::leads)
        .mapToLong(server -> server.replica().index())
        .min()
        .orElse(latest());
  }

  private void noteApplied() {
    for (Node node : cluster.servers()) {
      applied = Math.max(applied, node.server().map(it -> it.replica().index()).orElse(0L));
    }
  }

  /// The index of the state that was the latest at this time.
  long latestAt(long nanos) {
    Map.Entry<Long, Long> commit = byTime.floorEntry(nanos);
    return commit == null ? 0 : commit.getValue();
  }

  Snapshot get(long index) {
    return Objects.requireNonNull(states.floorEntry(index)).getValue();
  }

  /// The states from this index on, in order.
  Collection<Snapshot> from(long least) {
    return states.tailMap(least, true).values();
  }

  /// The index of the earliest state from `least` on that passes the test.
  OptionalLong first(long least, Predicate<Snapshot> test) {
    return states.tailMap(least, true).entrySet().stream()
        .filter(it -> test.test(it.getValue()))
        .mapToLong(Map.Entry::getKey)
        .findFirst();
  }
}
