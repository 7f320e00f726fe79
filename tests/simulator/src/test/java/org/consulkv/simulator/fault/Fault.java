package org.consulkv.simulator.fault;

import java.time.Duration;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.workload.Caller;

/// One kind of fault. To add one, implement this and list it in `Swarm`.
///
/// Each kind that the seed has selected has a coroutine, which injects one fault after the other.
/// So faults of different kinds overlap.
public interface Fault {
  /// The constants of an enum of rare situations. A long run must reach each of them.
  default Enum<?>[] situations() {
    return new Enum<?>[0];
  }

  /// Causes one fault, and returns when it is repaired.
  ///
  /// @param operator has the management token, and gives access to the cluster
  void inject(Caller operator);

  /// Chooses a node, and the leader more often than the others.
  static Node victim(Caller operator) {
    Node any = operator.random().pick(operator.cluster().nodes());
    return operator.random().chance(0.4) ? operator.cluster().leader().orElse(any) : any;
  }

  /// Chooses how long a fault lasts: from less than a request takes to more than all timeouts.
  static Duration duration(Caller operator) {
    return operator.random().chance(0.2)
        ? operator.random().between(Duration.ofMillis(10), Duration.ofSeconds(1))
        : operator.random().between(Duration.ofSeconds(1), Duration.ofSeconds(20));
  }

  /// Adds a line to the trace.
  static void announce(Caller operator, String fault) {
    operator.world().trace().add(operator.name(), "FAULT " + fault);
  }
}
