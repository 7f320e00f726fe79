package org.consulkv.registry.agentless;

import java.time.Duration;
import java.util.List;
import java.util.stream.Gatherers;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.PeriodicTask.Round;
import org.consulkv.registry.local.LocalService;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Existing;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.state.catalog.Service;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the services that were registered with this agent through the API, once the same
/// instance has registered agentless through any agent. Such copies date from before the setting
/// took effect. They would be listed a second time, and take the heartbeats that reach this agent.
///
/// It asks the servers only while the agent has such services.
///
/// Threading: thread-safe; one round runs at a time.
public final class LocalCopyRemoval {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private final LocalState state;
  private final Registrations registrations;
  private final Cluster cluster;
  private final boolean server;

  private LocalCopyRemoval(
      LocalState state, Registrations registrations, Cluster cluster, boolean server) {
    this.state = state;
    this.registrations = registrations;
    this.cluster = cluster;
    this.server = server;
  }

  /// Creates a task that is stopped.
  ///
  /// @param server whether this agent is one
  public static PeriodicTask of(
      LocalState state,
      Registrations registrations,
      Cluster cluster,
      boolean server,
      Timers timers) {
    var removal = new LocalCopyRemoval(state, registrations, cluster, server);
    return PeriodicTask.blocking("local_copy_removal", timers, Backoff.fixed(PERIOD), removal::run);
  }

  /// Retries an outage without a warning, because anti-entropy already logs one.
  private Duration run(Round round) {
    List<String> ids =
        state.services().stream()
            .filter(it -> it.origin() == Origin.REMOTE)
            .map(LocalService::id)
            .toList();
    try {
      for (List<String> batch :
          ids.stream().gather(Gatherers.windowFixed(Existing.MAX_IDS)).toList()) {
        var options = CallOptions.of(state.agentToken()).withoutHolding();
        round
            .await(() -> cluster.read(new Existing(batch), options))
            .value()
            .forEach(this::removeCopyOf);
      }
    } catch (RuntimeException e) {
      if (!RpcErrors.isOutage(e) && !LogErrors.isNoLeader(e)) {
        throw e;
      }
    }
    return PERIOD;
  }

  private void removeCopyOf(Service agentless) {
    if (state
        .service(agentless.id())
        .filter(local -> local.origin() == Origin.REMOTE && isSame(local.service(), agentless))
        .isPresent()) {
      LOG.atInfo()
          .addKeyValue("service", agentless.id())
          .log("removing the local copy of an agentless instance");
      registrations.deregisterService(agentless.id());
    }
  }

  /// A copy without an address stands for this machine. On a server, it may also have come from any
  /// other one through a load balancer.
  private boolean isSame(Service local, Service agentless) {
    boolean sameAddress =
        local.address().isEmpty()
            ? server || agentless.address().equals(state.node().address())
            : agentless.address().equals(local.address());
    return sameAddress
        && FoldedName.same(local.name(), agentless.name())
        && local.port() == agentless.port();
  }
}
