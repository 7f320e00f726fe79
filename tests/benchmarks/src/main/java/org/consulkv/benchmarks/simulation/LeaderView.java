package org.consulkv.benchmarks.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.ServerPart;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.jspecify.annotations.Nullable;

/// Shows the simulated server the members as the gossip of one server's machine sees them.
///
/// Threading: confined to the simulation's thread, on which the server's timers run.
final class LeaderView implements ClusterMembers {
  /// Listeners run once for the changes within this time.
  private static final Duration BURST = Duration.ofMillis(100);

  private final Network network;
  private final Machine self;
  private final Timers timers;
  private final Map<String, ClusterMember> members = new LinkedHashMap<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private final List<Runnable> serverListeners = new ArrayList<>();
  private @Nullable GossipMember process;
  private boolean due;

  LeaderView(Network network, Machine self, ServerCpu cpu) {
    this.network = network;
    this.self = self;
    timers = cpu.measured(network.time);
  }

  void observe(GossipMember observer, PoolEvent event) {
    if (observer.machine.number() != self.number()) {
      return;
    }
    if (observer != process) {
      process = observer;
      members.clear();
    }
    if (event instanceof PoolEvent.Joined(var member)) {
      set(member, Status.ALIVE);
    } else if (event instanceof PoolEvent.Failed(var member)) {
      set(member, Status.FAILED);
    }
  }

  private void set(Member member, Status status) {
    Machine machine = network.at(member.address());
    String ip = machine.ip();
    Optional<ServerPart> server =
        machine.isServer()
            ? Optional.of(new ServerPart(ip + ":8300", 8300, true, Machine.SERVERS, "1", Map.of()))
            : Optional.empty();
    members.put(
        member.name(),
        new ClusterMember(member.name(), machine.id(), ip, null, null, status, server));
    if (machine.isServer()) {
      timers.after(Duration.ZERO, () -> serverListeners.forEach(Runnable::run));
    }
    if (!due) {
      due = true;
      timers.after(
          BURST,
          () -> {
            due = false;
            listeners.forEach(Runnable::run);
          });
    }
  }

  @Override
  public List<ClusterMember> members() {
    return List.copyOf(members.values());
  }

  @Override
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public void onServerChange(Runnable listener) {
    serverListeners.add(listener);
  }
}
