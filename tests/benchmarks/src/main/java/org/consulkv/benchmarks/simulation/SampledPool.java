package org.consulkv.benchmarks.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.serf.SerfEffect;
import org.consulkv.gossip.serf.SerfInput;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.NodeState;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.swim.SwimMessage.Ping;
import org.consulkv.gossip.wire.StreamCodec;
import org.consulkv.gossip.wire.StreamMessage;
import org.consulkv.gossip.wire.SwimCodec;
import org.jspecify.annotations.Nullable;

/// A gossip pool in which the servers and a sample of the agents run the protocol, and the others
/// are modelled. Whatever is sent to a modelled agent that runs is received by a random member of
/// the sample, its stand-in. So each member of the sample sends and receives as many packets as in
/// a real pool. If the sample is the whole pool, nothing is modelled.
///
/// Threading: confined to the simulation's thread.
final class SampledPool {
  private static final Duration PROBE_TICK = Duration.ofMillis(100);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /// The type of Serf's message with which a member announces that it joins.
  private static final int JOIN_INTENT = 1;

  /// UDP packets from and to servers, and state exchanges with them; both before compression.
  final Traffic packets;

  final Traffic exchanges;

  private final Network network;
  private final int sampleSize;
  private final @Nullable GossipMember[] byNumber;
  private final List<GossipMember> sample = new ArrayList<>();
  private final long[] incarnations;
  private final int recordBytes;
  private final BiConsumer<GossipMember, PoolEvent> listener;

  /// @param sampleSize the machines with lower numbers run the protocol
  SampledPool(Network network, int sampleSize, BiConsumer<GossipMember, PoolEvent> listener) {
    this.network = network;
    this.sampleSize = sampleSize;
    this.listener = listener;
    packets = new Traffic(network.time);
    exchanges = new Traffic(network.time);
    byNumber = new GossipMember[network.machines.size()];
    incarnations = new long[network.machines.size()];
    recordBytes = recordBytes(network.machines.getLast());
    network.time.after(PROBE_TICK, this::probeAsModelledAgents);
  }

  /// The bytes of a member in a state exchange: its record, and its name with the time of its
  /// intent.
  private static int recordBytes(Machine machine) {
    var record = new NodeRecord(machine.node(), 1, NodeState.ALIVE);
    return stateBytes(List.of(record)) - stateBytes(List.of()) + machine.name().length() + 2;
  }

  private static int stateBytes(List<NodeRecord> records) {
    return StreamCodec.encode(new StreamMessage.State(false, records, Bytes.EMPTY), false).length();
  }

  /// The running members of the sample.
  List<GossipMember> sample() {
    return sample;
  }

  /// The member whose view of the pool an agent has: its own, or that of one of the sample.
  GossipMember viewOf(Machine machine) {
    GossipMember own = byNumber[machine.number()];
    return own != null ? own : sample.get(machine.number() % sample.size());
  }

  /// Starts a process, as with `retry_join`: it joins one server, and introduces itself to the
  /// others if that server knows them to be alive.
  void start(Machine machine) {
    if (machine.number() >= sampleSize) {
      startModelled(machine);
      return;
    }
    GossipMember member = new GossipMember(network, machine, this::perform);
    byNumber[machine.number()] = member;
    sample.add(member);
    member.step(new SerfInput.Started());
    for (GossipMember server : serversFromRandom()) {
      if (server == member) {
        continue;
      }
      if (member.alive.get(server.machine.number())) {
        NodeRecord own = member.serf.findRecord(machine.name()).orElseThrow();
        introduce(machine, own.incarnation(), server);
      } else {
        exchange(member, server);
      }
    }
    member.step(new SerfInput.JoinedPool());
  }

  /// Rejoins through a random agent, as a process does that finds its file of known members.
  void rejoin(Machine machine) {
    Machine other =
        network.anyOf(network.machines.subList(Machine.SERVERS, network.machines.size()));
    perform(viewOf(machine), new SerfEffect.ExchangeState(other.node().address()));
  }

  private void startModelled(Machine machine) {
    long incarnation = ++incarnations[machine.number()];
    var records = List.of(new NodeRecord(machine.node(), incarnation, NodeState.ALIVE));
    BitSet known = new BitSet();
    for (GossipMember server : serversFromRandom()) {
      if (known.get(server.machine.number())) {
        introduce(machine, incarnation, server);
      } else {
        known.or(server.alive);
        exchanges.count((server.alive.cardinality() + 1L) * recordBytes);
        server.step(new SerfInput.StateReceived(records, Bytes.EMPTY, false));
      }
    }
    MsgWriter intent = new MsgWriter().type(JOIN_INTENT).map(2);
    intent.text("LTime").integer(1).text("Node").text(machine.name());
    announce(machine, new SwimMessage.Alive(incarnation, machine.node()));
    announce(machine, new SwimMessage.User(intent.toBytes()));
  }

  /// A modelled agent starts a broadcast, at one member of the sample.
  private void announce(Machine from, SwimMessage message) {
    network.anyOf(sample).step(new SerfInput.Received(from.node().address(), List.of(message)));
  }

  private void introduce(Machine machine, long incarnation, GossipMember server) {
    List<SwimMessage> alive = List.of(new SwimMessage.Alive(incarnation, machine.node()));
    if (!network.losesPacket()) {
      countAtServer(server, alive);
      server.step(new SerfInput.Received(machine.node().address(), alive));
    }
  }

  /// The servers that run, starting with a random one.
  private List<GossipMember> serversFromRandom() {
    List<GossipMember> servers = new ArrayList<>();
    for (int i = 0; i < Machine.SERVERS; i++) {
      GossipMember server = byNumber[i];
      if (server != null) {
        servers.add(server);
      }
    }
    Collections.rotate(servers, (int) network.random.below(servers.size()));
    return servers;
  }

  void stop(Machine machine) {
    GossipMember member = byNumber[machine.number()];
    if (member != null) {
      member.stop();
      sample.remove(member);
      byNumber[machine.number()] = null;
    }
  }

  /// Whether each member of the sample considers exactly the running machines alive.
  boolean agrees() {
    return sample.stream().allMatch(member -> member.alive.equals(network.running));
  }

  /// Whether no member of the sample has queued updates or intents.
  boolean isQuiet() {
    return sample.stream().allMatch(member -> member.serf.stats().intentQueue() == 0);
  }

  private void perform(GossipMember from, SerfEffect effect) {
    switch (effect) {
      case SerfEffect.SendPacket(var to, _, var messages) -> send(from, network.at(to), messages);
      case SerfEffect.StreamPing(var to, var ping, _) -> {
        if (network.runs(network.at(to))) {
          network.later(() -> from.step(new SerfInput.StreamAcked(ping.sequence())));
        }
      }
      case SerfEffect.ExchangeState(var with) ->
          network.later(() -> {
            if (network.runs(from.machine) && network.runs(network.at(with))) {
              exchange(from, receiver(network.at(with)));
            }
          });
      case SerfEffect.EventOccurred(var event) -> listener.accept(from, event);
      default -> {}
    }
  }

  private GossipMember receiver(Machine machine) {
    GossipMember own = byNumber[machine.number()];
    return own != null ? own : network.anyOf(sample);
  }

  private void exchange(GossipMember one, GossipMember other) {
    SerfInput.StateReceived ofOne = one.state();
    SerfInput.StateReceived ofOther = other.state();
    if (one.machine.isServer() || other.machine.isServer()) {
      exchanges.count((long) (ofOne.nodes().size() + ofOther.nodes().size()) * recordBytes);
    }
    one.step(ofOther);
    other.step(ofOne);
  }

  private void send(GossipMember from, Machine to, List<SwimMessage> messages) {
    countAtServer(from, messages);
    if (!network.runs(to) || network.losesPacket()) {
      return;
    }
    network.later(() -> {
      if (network.runs(to)) {
        GossipMember receiver = receiver(to);
        countAtServer(receiver, messages);
        receiver.step(
            new SerfInput.Received(
                from.machine.node().address(),
                receiver.machine.number() == to.number() ? messages : forStandIn(to, messages)));
      }
    });
  }

  /// Lets a stand-in ack the pings of a modelled agent, which refutes a suspicion that it receives.
  private List<SwimMessage> forStandIn(Machine to, List<SwimMessage> messages) {
    List<SwimMessage> changed = new ArrayList<>(messages.size());
    for (SwimMessage message : messages) {
      if (message instanceof SwimMessage.Update update
          && !(update instanceof SwimMessage.Alive)
          && update.about().equals(to.name())) {
        int number = to.number();
        incarnations[number] = Math.max(incarnations[number], update.incarnation() + 1);
        changed.add(new SwimMessage.Alive(incarnations[number], to.node()));
      } else if (message instanceof Ping ping) {
        changed.add(new Ping(ping.sequence(), "", ping.source(), ""));
      } else {
        changed.add(message);
      }
    }
    return changed;
  }

  private void countAtServer(GossipMember member, List<SwimMessage> messages) {
    if (member.machine.isServer()) {
      packets.count(messages.stream().mapToInt(SwimCodec::size).sum());
    }
  }

  /// Each modelled agent probes one member per interval. The probe fails if, and only if, that
  /// member is down.
  private void probeAsModelledAgents() {
    network.time.after(PROBE_TICK, this::probeAsModelledAgents);
    int all = network.machines.size();
    if (network.running.cardinality() == all) {
      return;
    }
    for (long i = (all - sampleSize) / PROBE_INTERVAL.dividedBy(PROBE_TICK); i > 0; i--) {
      Machine prober = network.anyOf(network.machines.subList(sampleSize, all));
      if (network.runs(prober)) {
        probe(prober);
      }
    }
  }

  private void probe(Machine prober) {
    GossipMember view = viewOf(prober);
    Machine chosen = network.anyOf(network.machines);
    while (!view.alive.get(chosen.number())) {
      chosen = network.anyOf(network.machines);
    }
    Machine target = chosen;
    if (!network.runs(target)) {
      long incarnation = view.serf.findRecord(target.name()).orElseThrow().incarnation();
      var suspect = new SwimMessage.Suspect(incarnation, target.name(), prober.name());
      network.time.after(PROBE_INTERVAL, () -> announce(prober, suspect));
    }
  }
}
