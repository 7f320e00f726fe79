package org.consulkv.interop;

import static java.util.Objects.requireNonNull;

import org.consulkv.http.ApiExtension;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.Routes;
import org.consulkv.interop.routes.FollowRoute;
import org.consulkv.interop.snapshot.ConsulFormat;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.runtime.Agent;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.jspecify.annotations.Nullable;

/// Lets an agent work with HashiCorp Consul.
///
/// Threading: started by the thread that runs the agent, before the routes are added.
public final class InteropExtension implements ApiExtension {
  private @Nullable Agent agent;

  @Override
  public void start(Agent agent, Clock clock, Timers timers, RandomSource random) {
    this.agent = agent;
    agent
        .server()
        .ifPresent(server -> {
          var format = new ConsulFormat(agent.config().connect().caEncryption());
          server.provide(ConsulFormat.class, format);
          server.capability(SnapshotOperations.class).convertWith(format);
        });
  }

  @Override
  public void addRoutes(Routes routes, ReadHandler reading) {
    new FollowRoute(requireNonNull(agent).config().process().spool()).addTo(routes);
  }
}
