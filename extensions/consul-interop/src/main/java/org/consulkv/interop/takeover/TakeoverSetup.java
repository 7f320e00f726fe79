package org.consulkv.interop.takeover;

import org.consulkv.environment.directory.DataDirectory;
import org.consulkv.rpc.ForeignProtocol;
import org.consulkv.runtime.Agent;
import org.consulkv.runtime.server.ServerParts;
import org.consulkv.server.Server;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.telemetry.metrics.GaugeMetric;

/// Assembles a [Takeover] in the steps in which a server starts. The mode is read first, because a
/// server that was paused before its restart must not acknowledge a single write.
///
/// Threading: confined to the thread that starts the agent.
public final class TakeoverSetup {
  private final ServerParts parts;
  private final ModeController modes;

  /// Call it before the server port opens.
  ///
  /// @throws org.consulkv.environment.AgentException if the stored mode cannot be read
  public TakeoverSetup(ServerParts parts) {
    this.parts = parts;
    parts.port().sharePortWith(ForeignProtocol.NOT_LOADED);
    modes =
        new ModeController(
            parts.cluster(),
            parts.servers(),
            parts.config().addresses().source(),
            parts.dependencies().identity().directory().map(DataDirectory::path),
            parts.config().consulClients().standby(),
            parts.dependencies().timers());
  }

  /// Makes the server's writes and sessions follow the mode. Call it before the first write.
  public void control(Server server) {
    server
        .writes()
        .pauseWhile(
            () -> modes.mode() == Mode.PAUSED,
            "writes are paused for the switch to the Consul servers");
    modes.onHandover(server.capability(Sessions.class)::suspendExpiry);
  }

  /// Starts the monitor, and adds the metrics and the calls for other servers.
  public Takeover start(Agent agent) {
    Server server = agent.server().orElseThrow();
    var monitor =
        ConsulAgentMonitor.start(parts.cluster(), server, modes, parts.dependencies().timers());
    agent
        .metrics()
        .gauge(
            GaugeMetric.MEMBERS_UNSUPPORTED_AGENTS, () -> monitor.findings().unsupportedAgents());
    agent.metrics().gauge(GaugeMetric.MEMBERS_CONFLICTING_SERVERS, () -> modes.conflicts().size());
    var takeover =
        new Takeover(modes, monitor, agent, parts.cluster(), parts.servers(), server, parts.rpc());
    takeover.addTo(agent.rpc());
    return takeover;
  }
}
