package org.consulkv.benchmarks.simulation;

import java.time.Duration;
import java.util.BitSet;
import java.util.function.BiConsumer;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.serf.Serf;
import org.consulkv.gossip.serf.SerfConfig;
import org.consulkv.gossip.serf.SerfEffect;
import org.consulkv.gossip.serf.SerfInput;
import org.consulkv.gossip.swim.Delegate;
import org.consulkv.gossip.swim.Swim;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.gossip.wire.SwimCodec;

/// One process that runs the whole gossip protocol, with a table of all members.
///
/// Threading: confined to the simulation's thread.
final class GossipMember {
  final Machine machine;
  final Serf serf;

  /// The numbers of the machines that this member considers alive.
  final BitSet alive = new BitSet();

  private final Network network;
  private final BiConsumer<GossipMember, SerfEffect> effects;
  private long wakeAtNanos = Long.MAX_VALUE;
  private boolean stopped;

  GossipMember(Network network, Machine machine, BiConsumer<GossipMember, SerfEffect> effects) {
    this.network = network;
    this.machine = machine;
    this.effects = effects;
    var dependencies =
        new Swim.Dependencies(
            Delegate.NONE,
            SwimCodec::size,
            _ -> true,
            node -> network.at(node.address()).id(),
            Integer.MAX_VALUE,
            SwimMetrics.NONE);
    serf = new Serf(SerfConfig.LAN, machine.node(), Keyring.NONE, dependencies, network.random);
  }

  void step(SerfInput input) {
    if (stopped) {
      return;
    }
    for (SerfEffect effect : serf.on(input, network.time.nanos())) {
      if (effect instanceof SerfEffect.EventOccurred(PoolEvent.Joined(var member))) {
        alive.set(Machine.numberAt(member.address()));
      } else if (effect instanceof SerfEffect.EventOccurred(PoolEvent.Failed(var member))) {
        alive.clear(Machine.numberAt(member.address()));
      }
      effects.accept(this, effect);
    }
    long next = serf.wakeAtNanos();
    if (next < wakeAtNanos) {
      wakeAtNanos = next;
      network.time.after(Duration.ofNanos(next - network.time.nanos()), () -> wake(next));
    }
  }

  private void wake(long plannedNanos) {
    if (plannedNanos == wakeAtNanos) {
      wakeAtNanos = Long.MAX_VALUE;
      step(new SerfInput.TimePassed());
    }
  }

  SerfInput.StateReceived state() {
    return new SerfInput.StateReceived(serf.state(), serf.delegateState(), false);
  }

  void stop() {
    stopped = true;
  }
}
