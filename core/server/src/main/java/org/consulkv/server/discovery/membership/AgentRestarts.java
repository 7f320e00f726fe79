package org.consulkv.server.discovery.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The client agents that have announced a graceful restart to this leader (ADR 0910). As with a
/// BGP router (RFC 4724), their entries stay as they are for a while, whatever gossip reports.
///
/// An announcement only postpones a failure, and never makes a node passing. It is accepted only
/// while gossip sees the agent alive, and repeating it extends nothing. So no caller can keep a
/// dead agent listed for more than [#LIMIT].
///
/// Announcements are not replicated. A new leader goes by gossip alone.
///
/// Threading: guarded by its own lock, which is not held while the listener runs.
public final class AgentRestarts {
  private static final Logger LOG = LoggerFactory.getLogger(AgentRestarts.class);

  /// The time after its announcement by which an agent that has not returned is failed.
  public static final Duration LIMIT = Duration.ofMinutes(1);

  /// Leaves time to write the failure.
  private static final Duration HOLD = LIMIT.minusSeconds(2);

  /// A report of the former process's failure may still be on its way after the agent's return.
  private static final Duration HOLD_AFTER_RETURN = Duration.ofSeconds(10);

  private final ClusterMembers pool;
  private final Clock clock;
  private final Timers timers;

  /// At most one for each member of the pool.
  private final Map<FoldedName, Restart> byNode = new HashMap<>();

  private volatile Runnable onEnd = () -> {};

  private record Restart(long endNanos, boolean hasReturned, Timers.Scheduled timer) {}

  public AgentRestarts(ClusterMembers pool, Clock clock, Timers timers) {
    this.pool = pool;
    this.clock = clock;
    this.timers = timers;
  }

  /// Sets the listener for the end of each announced time. It must not block.
  void onEnd(Runnable listener) {
    onEnd = listener;
  }

  /// Whether a failure of this member must be ignored for now.
  synchronized boolean isRestarting(String node) {
    return byNode.containsKey(FoldedName.of(node));
  }

  /// Visits all members.
  ///
  /// @throws ApiException unless the node is a client agent that is alive
  void announce(String node) {
    if (pool.members().stream()
        .noneMatch(
            it -> it.isAlive() && it.server().isEmpty() && FoldedName.same(it.name(), node))) {
      throw new ApiException(
          ErrorKind.CONFLICT, "the leader knows no living client agent with this node name");
    }
    synchronized (this) {
      Restart earlier = byNode.get(FoldedName.of(node));
      if (earlier == null || earlier.hasReturned()) {
        hold(FoldedName.of(node), HOLD.toNanos(), false);
        LOG.atInfo().addKeyValue("member", node).log("member is restarting, keeping its health");
      }
    }
  }

  /// Ends the restart of an agent soon, so that its next failure is not postponed.
  synchronized void returned(String node) {
    Restart restart = byNode.get(FoldedName.of(node));
    if (restart != null && !restart.hasReturned()) {
      long leftNanos = restart.endNanos() - clock.nanos();
      hold(FoldedName.of(node), Math.min(leftNanos, HOLD_AFTER_RETURN.toNanos()), true);
    }
  }

  private void hold(FoldedName node, long nanos, boolean hasReturned) {
    long endNanos = clock.nanos() + nanos;
    Timers.Scheduled timer = timers.after(Duration.ofNanos(nanos), () -> end(node, endNanos));
    Restart replaced = byNode.put(node, new Restart(endNanos, hasReturned, timer));
    if (replaced != null) {
      replaced.timer().cancel();
    }
  }

  private void end(FoldedName node, long endNanos) {
    synchronized (this) {
      byNode.computeIfPresent(
          node, (_, restart) -> restart.endNanos() == endNanos ? null : restart);
    }
    onEnd.run();
  }
}
