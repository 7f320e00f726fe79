package org.consulkv.runtime.server;

import org.consulkv.checks.CheckRunners;
import org.consulkv.consensus.RatisLog;
import org.consulkv.membership.pool.AgentNetwork;
import org.consulkv.routing.router.CallWorkers;

/// The parts of an agent that own sockets, or that all agents of a process share. Everything else
/// is the same wherever an agent runs.
public record AgentDrivers(
    AgentNetwork network, LogFactory log, CheckRunners.Probers probers, CallWorkers workers) {
  /// Real sockets, and Ratis.
  public static final AgentDrivers SYSTEM =
      new AgentDrivers(
          AgentNetwork.DEDICATED,
          RatisLog::start,
          CheckRunners.Probers.SYSTEM,
          CallWorkers.PROCESS);

  public AgentDrivers withNetwork(AgentNetwork other) {
    return new AgentDrivers(other, log, probers, workers);
  }
}
