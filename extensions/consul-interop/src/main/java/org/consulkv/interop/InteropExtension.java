package org.consulkv.interop;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.http.ApiExtension;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.Routes;
import org.consulkv.interop.routes.FollowRoute;
import org.consulkv.interop.routes.TakeoverRoutes;
import org.consulkv.interop.snapshot.ConsulFormat;
import org.consulkv.interop.takeover.Takeover;
import org.consulkv.interop.takeover.TakeoverSetup;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.runtime.Agent;
import org.consulkv.runtime.diagnostics.ForeignMembers;
import org.consulkv.runtime.server.ServerParts;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.jspecify.annotations.Nullable;

/// Lets an agent work with HashiCorp Consul. Every server converts snapshots, and answers the calls
/// of Consul's agents that other servers forward. With `consul_clients.enabled`, it also accepts
/// their connections, as its [Takeover] allows.
///
/// Threading: started and closed by the thread that runs the agent; other threads only read.
public final class InteropExtension implements ApiExtension {
  private @Nullable TakeoverSetup setup;
  private volatile @Nullable Agent agent;
  private volatile Optional<Takeover> takeover = Optional.empty();

  @Override
  public List<String> keys() {
    return List.of("consul_clients");
  }

  @Override
  public Consumer<Server> prepareServer(ServerParts parts) {
    if (!parts.config().consulClients().enabled()) {
      return _ -> {};
    }
    setup = new TakeoverSetup(parts);
    return setup::control;
  }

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
    if (setup != null) {
      takeover = Optional.of(setup.start(agent));
    }
  }

  @Override
  public void loaded() {
    Agent started = requireNonNull(agent);
    if (started.server().isPresent()) {
      ConsulAgents.serve(started, takeover);
    }
  }

  /// Empty without `consul_clients.enabled`.
  public Optional<Takeover> takeover() {
    return takeover;
  }

  @Override
  public Optional<ForeignMembers> foreignMembers() {
    return takeover.map(Takeover::findings);
  }

  @Override
  public void addRoutes(Routes routes, ReadHandler reading) {
    new FollowRoute(requireNonNull(agent).config().process().spool()).addTo(routes);
    new TakeoverRoutes(takeover).addTo(routes);
  }

  @Override
  public void close() {
    takeover.ifPresent(Takeover::close);
  }
}
