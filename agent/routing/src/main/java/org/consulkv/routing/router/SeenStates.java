package org.consulkv.routing.router;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.server.Server;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.view.Provenance;
import org.jspecify.annotations.Nullable;

/// Remembers the latest state of each datacenter from which this agent has answered a query.
///
/// An agent changes its source: one server or another, its own state, a view. The next source may
/// be behind the last, and a watcher would go back in time. So each answer names the index of its
/// state, each query names the highest index so far, and a server that is behind it catches up
/// first (see `ReadBarrier`). Servers of release 2.0 do neither.
///
/// Indexes compare only within one cluster, so another one replaces what is known. A restore does
/// not lower the index of the state.
///
/// Threading: thread-safe.
public final class SeenStates {
  private final String local;
  private final @Nullable Server server;
  private final Map<String, SeenState> states = new ConcurrentHashMap<>();

  /// A state from which a query was answered.
  ///
  /// @param cluster as in [Provenance]; 0 if no state is known
  /// @param isLeaderless whether the server that sends this has lost its leader; false for the
  ///   state of another datacenter
  public record SeenState(String datacenter, long cluster, long index, boolean isLeaderless) {}

  /// @param local the name of this agent's datacenter
  /// @param server empty on a client agent
  public SeenStates(String local, Optional<Server> server) {
    this.local = local;
    this.server = server.orElse(null);
  }

  /// The latest state of a datacenter. On a server, that includes its own.
  ///
  /// @param datacenter empty for this one
  public SeenState of(String datacenter) {
    String name = datacenter.isEmpty() ? local : datacenter;
    SeenState relayed = states.get(name);
    long cluster = relayed == null ? 0 : relayed.cluster();
    if (server == null || !name.equals(local)) {
      return new SeenState(name, cluster, relayed == null ? 0 : relayed.index(), false);
    }
    Provenance own = server.provenance(null);
    return new SeenState(
        name,
        own.cluster() == 0 ? cluster : own.cluster(),
        Math.max(server.replica().index(), server.replica().relayedIndex()),
        isLeaderless());
  }

  /// The position of this server's own state, for the attempts of retryable writes.
  public TermPosition position() {
    return server == null ? TermPosition.NONE : server.gateway().position();
  }

  /// Whether this agent is a server that has lost its leader.
  public boolean isLeaderless() {
    return server != null && server.replica().contact().isLeaderless();
  }

  /// Records the state of an answer of another agent. Call it before you use the answer.
  public void add(SeenState state) {
    if (state.cluster() == 0) {
      return;
    }
    String name = state.datacenter().isEmpty() ? local : state.datacenter();
    states.merge(name, state, SeenStates::later);
    if (server != null && name.equals(local)) {
      server.replica().recordRelayed(state.index());
    }
  }

  /// Records the state after a write, so that a client agent reads it from whichever server it
  /// calls next. A server has [ReadYourWrites] instead, which does not slow down its other reads.
  public void addWritten(SeenState state) {
    if (server == null) {
      add(state);
    }
  }

  /// Lowers the index if the leader has confirmed a state before it, which means that the servers
  /// have returned to a copy of their data.
  ///
  /// @param before from before the linearizable query that got the answer
  void correct(SeenState before, Provenance answer) {
    if (answer.cluster() == before.cluster() && answer.stateIndex() < before.index()) {
      var confirmed =
          new SeenState(before.datacenter(), answer.cluster(), answer.stateIndex(), false);
      states.computeIfPresent(
          before.datacenter(), (_, known) -> known.index() == before.index() ? confirmed : known);
    }
  }

  /// A server of another cluster that has no leader may be one that a recovery has left behind.
  private static SeenState later(SeenState known, SeenState next) {
    boolean replaces =
        known.cluster() == next.cluster() ? next.index() > known.index() : !next.isLeaderless();
    return replaces ? next : known;
  }
}
