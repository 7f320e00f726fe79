package org.consulkv.routing.router;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.ports.ApplyWait;
import org.consulkv.server.Server;
import org.consulkv.server.engine.view.Provenance;
import org.jspecify.annotations.Nullable;

/// Where this agent is in the history of each datacenter, by the [ReplyHeader]s that it has got.
///
/// An agent changes its source: one server or another, its own state, a view. The next source may
/// be behind the last, and a watcher would go back in time. So each query names the highest index
/// so far, and a server that is behind it catches up first (see `ReadBarrier`). Indexes compare
/// only within one cluster, so another one replaces what is known.
///
/// Threading: thread-safe.
public final class Positions {
  /// The longest delay of [#reached]. The write is committed, and this server may be far behind.
  private static final Duration MAX_DELAY = Duration.ofMillis(500);

  private final String local;
  private final Attempts attempts;
  private final @Nullable Server server;
  private final @Nullable ApplyWait applies;
  private final Map<String, ReplyHeader> states = new ConcurrentHashMap<>();
  private volatile Wait latest = new Wait(0, CompletableFuture.completedFuture(true));

  private record Wait(long applied, CompletableFuture<Boolean> reached) {}

  /// @param server empty on a client agent
  public Positions(Router router, Optional<Server> server) {
    local = router.datacenter();
    attempts = router.attempts();
    this.server = server.orElse(null);
    applies = server.map(it -> new ApplyWait(it::reached, router.timers(), MAX_DELAY)).orElse(null);
  }

  /// The latest state of a datacenter. On a server, that includes its own.
  ///
  /// @param datacenter empty for this one
  public ReplyHeader of(String datacenter) {
    String name = datacenter.isEmpty() ? local : datacenter;
    ReplyHeader relayed = states.getOrDefault(name, ReplyHeader.NONE);
    if (server == null || !name.equals(local)) {
      return ReplyHeader.of(name, relayed.cluster(), relayed.index(), false);
    }
    long cluster = server.provenance(null).cluster();
    return new ReplyHeader(
        name,
        cluster == 0 ? relayed.cluster() : cluster,
        Math.max(server.replica().index(), server.replica().relayedIndex()),
        isLeaderless(),
        server.gateway().term(),
        server.appliedIndex());
  }

  /// Whether this agent is a server that has lost its leader.
  public boolean isLeaderless() {
    return server != null && server.replica().contact().isLeaderless();
  }

  /// Records the header of a reply. Call it before you use the reply.
  ///
  /// @param isWrite whether it answers a write. A client agent then reads that from whichever
  ///   server it calls next. A server uses [#reached], which does not slow down its other reads
  public void add(ReplyHeader header, boolean isWrite) {
    if (header.cluster() == 0 || (isWrite && server != null)) {
      return;
    }
    String name = header.datacenter().isEmpty() ? local : header.datacenter();
    states.merge(name, header, Positions::later);
    if (!name.equals(local)) {
      return;
    }
    if (server == null) {
      attempts.learn(header);
    } else {
      server.replica().recordRelayed(header.index());
    }
  }

  /// Completes when this server has applied the leader's write, or after half a second. A response
  /// that waits for this lets its client read the write here, even with a stale read or over DNS. A
  /// degraded server does not wait, because the leader answers its reads.
  ///
  /// @param applied as [ReplyHeader#applied]; the writes of one entry share the future and its
  ///   timer
  public CompletableFuture<Boolean> reached(long applied) {
    Wait known = latest;
    if (known.applied() != applied) {
      boolean waits = server != null && !server.replica().needsOtherServer();
      known =
          new Wait(
              applied,
              waits && applies != null
                  ? applies.await(applied)
                  : CompletableFuture.completedFuture(false));
      latest = known;
    }
    return known.reached();
  }

  /// Lowers the index if the leader has confirmed a state before it, which means that the servers
  /// have returned to a copy of their data.
  ///
  /// @param before from before the linearizable query that got the answer
  public void correct(ReplyHeader before, Provenance answer) {
    if (answer.cluster() == before.cluster() && answer.stateIndex() < before.index()) {
      var confirmed =
          ReplyHeader.of(before.datacenter(), answer.cluster(), answer.stateIndex(), false);
      states.computeIfPresent(
          before.datacenter(), (_, known) -> known.index() == before.index() ? confirmed : known);
    }
  }

  /// A server of another cluster that has no leader may be one that a recovery has left behind.
  private static ReplyHeader later(ReplyHeader known, ReplyHeader next) {
    boolean replaces =
        known.cluster() == next.cluster() ? next.index() > known.index() : !next.isLeaderless();
    return replaces ? next : known;
  }
}
