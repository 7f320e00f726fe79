package org.consulkv.runtime.driver;

import java.util.function.Supplier;
import org.consulkv.checks.CheckRunners;
import org.consulkv.consensus.RatisLog;
import org.consulkv.membership.pool.AgentNetwork;
import org.consulkv.routing.operation.CallWorkers;

/// The parts of an agent that own sockets, or that all agents of a process share. Everything else
/// is the same wherever an agent runs.
///
/// @param log asked only by a server, so that a client agent loads no class of Raft
public record AgentDrivers(
    AgentNetwork network,
    Supplier<LogFactory> log,
    CheckRunners.Probers probers,
    CallWorkers workers) {
  /// Real sockets, and Ratis.
  public static final AgentDrivers SYSTEM =
      new AgentDrivers(
          AgentNetwork.DEDICATED,
          () -> RatisLog::start,
          CheckRunners.Probers.SYSTEM,
          CallWorkers.PROCESS);
}
