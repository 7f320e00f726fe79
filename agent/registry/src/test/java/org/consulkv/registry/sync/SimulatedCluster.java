package org.consulkv.registry.sync;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.SerfInput;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.ports.StateMachine;
import org.consulkv.server.Server;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.jspecify.annotations.Nullable;

/// Three servers and further agents with gossip and registrations, on one thread in virtual time.
/// The log is reliable; gossip packets may be lost, and processes start and end.
final class SimulatedCluster {
  static final int SERVERS = 3;

  final VirtualTime time = new VirtualTime();
  final SeededRandomSource randomSource;

  /// All processes of all agents, in the order of their start.
  final List<SimulatedProcess> processes = new ArrayList<>();

  private final List<Store> disks = new ArrayList<>();
  private final Map<String, Long> clocks = new HashMap<>();
  private final int lossPercent;
  private @Nullable SimulatedProcess leader;

  SimulatedCluster(Gen gen) {
    randomSource = new SeededRandomSource(gen.number());
    lossPercent = gen.below(10);
    for (int i = 0; i < SERVERS; i++) {
      disks.add(new Store());
    }
    for (int i = 0; i < SERVERS; i++) {
      startServer(i);
    }
    lead(processes.getFirst());
  }

  SimulatedProcess startServer(int number) {
    String id = "%08d-0000-4000-8000-000000000000".formatted(number);
    return start("srv" + number, id, "10.0.0." + (1 + number), disks.get(number));
  }

  /// Starts a process, which joins the pool through any server that answers.
  SimulatedProcess start(String name, String id, String ip, @Nullable Store disk) {
    SimulatedProcess process = new SimulatedProcess(this, name, id, ip, disk);
    processes.add(process);
    long clock = clocks.getOrDefault(id, 0L);
    process.step(new SerfInput.Restored(clock, 0, 0));
    process.step(new SerfInput.Started());
    join(process);
    return process;
  }

  private void join(SimulatedProcess process) {
    processes.stream()
        .filter(it -> it.running && it.server != null && it != process)
        .findFirst()
        .ifPresent(seed -> exchange(process, seed));
    later(() -> {
      if (process.serf.members().size() > 1) {
        process.step(new SerfInput.JoinedPool());
      } else if (process.running) {
        time.after(Duration.ofSeconds(1), () -> join(process));
      }
    });
  }

  void remember(String id, String line) {
    if (line.startsWith("clock: ")) {
      clocks.put(id, Long.parseLong(line.substring("clock: ".length())));
    }
  }

  /// A state machine that applies each entry on all servers.
  StateMachine<Outcome> replicated(Store own) {
    return new StateMachine<>() {
      @Override
      public List<Outcome> apply(List<Bytes> commands) {
        disks.stream().filter(disk -> disk != own).forEach(disk -> disk.apply(commands));
        return own.apply(commands);
      }

      @Override
      public SnapshotImage capture() {
        return own.capture();
      }

      @Override
      public void restore(InputStream in) throws IOException {
        own.restore(in);
      }
    };
  }

  void lead(SimulatedProcess next) {
    if (leader != null && leader.log != null) {
      leader.log.lead(false);
    }
    leader = next;
    if (next.log != null) {
      next.log.lead(true);
    }
  }

  Optional<Server> leader() {
    return Optional.ofNullable(leader).filter(it -> it.running).map(it -> it.server);
  }

  /// Whether the leader counts this member as failed, as it also does with one that it has never
  /// heard of. Other agents may have a different record of a member that is gone.
  boolean leaderCountsAsFailed(String name) {
    return leader != null
        && leader.running
        && leader.members().stream()
            .filter(it -> it.name().equals(name))
            .allMatch(it -> it.status() == Status.FAILED);
  }

  boolean leaderHasHeardOf(String name) {
    return leader != null && leader.members().stream().anyMatch(it -> it.name().equals(name));
  }

  Store anyStore() {
    return disks.getFirst();
  }

  void send(SimulatedProcess from, Address to, List<SwimMessage> messages) {
    if (randomSource.below(100) >= lossPercent) {
      Address sender = Address.of(from.ip, 8301);
      at(to).ifPresent(it -> later(() -> it.step(new SerfInput.Received(sender, messages))));
    }
  }

  void ping(SimulatedProcess from, Address to, SwimMessage.Ping ping) {
    at(to)
        .filter(it -> ping.node().isEmpty() || ping.node().equals(it.name))
        .ifPresent(_ -> later(() -> from.step(new SerfInput.StreamAcked(ping.sequence()))));
  }

  Optional<SimulatedProcess> at(Address address) {
    return processes.stream().filter(it -> it.running && it.ip.equals(address.host())).findFirst();
  }

  void exchange(SimulatedProcess a, SimulatedProcess b) {
    later(() -> {
      if (a.running && b.running) {
        var ofA = new SerfInput.StateReceived(a.serf.state(), a.serf.delegateState(), false);
        var ofB = new SerfInput.StateReceived(b.serf.state(), b.serf.delegateState(), false);
        a.step(ofB);
        b.step(ofA);
      }
    });
  }

  /// Runs the action after the latency of a message.
  void later(Runnable action) {
    time.after(Duration.ofNanos(200_000 + randomSource.below(2_000_000)), action);
  }

  List<SimulatedProcess> running() {
    return processes.stream().filter(it -> it.running).toList();
  }

  /// Whether every agent's alive members are the running agents, with their addresses.
  boolean poolAgrees() {
    Map<String, String> there = new HashMap<>();
    running().forEach(it -> there.put(it.name, it.ip));
    return running().stream()
        .allMatch(it -> {
          Map<String, String> seen = new HashMap<>();
          for (Member member : it.serf.members()) {
            if (member.status() == MemberStatus.ALIVE) {
              seen.put(member.name(), member.address().host());
            } else if (member.status() == MemberStatus.LEAVING) {
              return false;
            }
          }
          return seen.equals(there);
        });
  }
}
