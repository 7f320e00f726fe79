package org.consulkv.simulator.workload.watch;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.consulkv.state.Snapshot;

/// Keys, prefixes and services that one caller changes, and several [Watcher]s read, wait for and
/// stream, in all consistency modes and at all agents. Watchers come and go, so that the views of
/// client agents are created, shared, left idle and resumed.
public final class Watches implements Workload {
  private final WatchedData data = new WatchedData("watch");

  @Override
  public boolean toleratesRestores() {
    return true;
  }

  @Override
  public String rules() {
    return data.rules("write");
  }

  @Override
  public Enum<?>[] situations() {
    return WatchSituation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    SimulationRandom random = operator.random();
    var context = new Follower.Context(callers, operator);
    var access = new OwnToken(context.states().latest(), operator.cluster().settings().acl());
    List<Query> queries =
        Stream.generate(() -> data.anyQuery(random)).limit(random.between(1, 6)).toList();
    callers.repeat("changer", 1, data::change);
    callers.repeat(
        "watcher",
        random.between(3, 8),
        caller ->
            new Watcher(caller, context, caller.random().pick(queries), access)
                .follow(caller.random().between(Duration.ofSeconds(5), Duration.ofMinutes(10))));
    // Neither a view nor an index keeps these from going back, only the agent's latest seen state.
    callers.repeat(
        "stale-reader",
        2,
        caller -> {
          var checks = new Query.NodeChecks(caller.random().pick(data.nodes()));
          new Watcher(caller, context, checks, access, Mode.STALE).follow(Duration.ofSeconds(30));
        });
  }

  /// The token of the callers, which a server that is behind may not know.
  ///
  /// @param createdState the index at which it exists
  private record OwnToken(long createdState, boolean isChecked) implements Watcher.Access {
    @Override
    public Request authorize(Request request) {
      return request;
    }

    @Override
    public Optional<Predicate<String>> readable(Snapshot state) {
      return isChecked && state.index() < createdState ? Optional.empty() : Optional.of(_ -> true);
    }
  }

  /// The watchers have judged each result when it arrived.
  @Override
  public void judge(Caller operator) {}
}
