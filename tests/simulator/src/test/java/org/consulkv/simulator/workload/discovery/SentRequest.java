package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.machine.World;
import org.jspecify.annotations.Nullable;

/// A request without a response, which may still have an effect.
///
/// @param process the one that has received it; null if the agent was down
record SentRequest(Node agent, @Nullable AgentProcess process, long sentNanos) {
  /// Longer than the way of a request, or of the end of its connection.
  static final Duration TRANSIT = Duration.ofMillis(10);

  /// Call it before you send the request.
  static SentRequest to(Node agent, World world) {
    return new SentRequest(agent, agent.process().orElse(null), world.nowNanos());
  }

  /// Whether the request has waited in a paused agent for all the time, and at least this long. The
  /// agent then knows its age, and whether it was closed more than [#TRANSIT] ago.
  boolean hasWaitedInAgent(Duration time) {
    if (process == null) {
      return false;
    }
    World world = process.process().world();
    return process.process().isPausedSince(sentNanos)
        && world.network().isPromptSince(sentNanos)
        && world.nowNanos() - sentNanos >= time.plus(TRANSIT).toNanos();
  }

  /// Whether the process that has received it still runs.
  boolean isInSameProcess() {
    return process != null && process.process().isAlive();
  }
}
