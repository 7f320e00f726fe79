package org.consulkv.benchmarks.simulation;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.gossip.swim.Address;
import org.consulkv.ports.BlockingThreads;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;

/// The machines, the time, and a network without a limit of bandwidth.
///
/// Threading: confined to the simulation's thread, except for [#later].
final class Network {
  private static final int LOSS_PERCENT = 1;

  final VirtualTime time = new VirtualTime();
  final RandomSource random = new SeededRandomSource(1);
  final List<Machine> machines;

  /// The numbers of the machines that run.
  final BitSet running = new BitSet();

  Network(int size) {
    machines = IntStream.range(0, size).mapToObj(i -> Machine.of(i, random.uuid())).toList();
  }

  Machine at(Address address) {
    return machines.get(Machine.numberAt(address));
  }

  boolean runs(Machine machine) {
    return running.get(machine.number());
  }

  /// Runs the action after the latency of a message, 0.2 to 2.2 ms.
  void later(Runnable action) {
    time.after(Duration.ofNanos(200_000 + random.below(2_000_000)), action);
  }

  boolean losesPacket() {
    return random.below(100) < LOSS_PERCENT;
  }

  /// Timers that have no effect while the machine is down.
  Timers timersOf(Machine machine) {
    return new Timers() {
      @Override
      public Scheduled after(Duration delay, Runnable action) {
        return time.after(
            delay,
            () -> {
              if (runs(machine)) {
                action.run();
              }
            });
      }

      @Override
      public BlockingThreads threads() {
        return time.threads();
      }

      // Calls fail as expected while the servers are down.
      @Override
      public void taskFailed(String name, Throwable cause) {
        if (!(cause instanceof ApiException)) {
          Timers.super.taskFailed(name, cause);
        }
      }
    };
  }

  <T> T anyOf(List<T> choices) {
    return choices.get((int) random.below(choices.size()));
  }
}
