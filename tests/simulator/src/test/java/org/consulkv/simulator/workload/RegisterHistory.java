package org.consulkv.simulator.workload;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.machine.World;
import org.consulkv.testkit.linearizability.Linearizability;
import org.consulkv.testkit.linearizability.Operation;

/// The operations on one register, for the check of [Linearizability].
///
/// Threading: confined to the simulation's thread.
final class RegisterHistory {
  private static final int EXCERPT = 12;

  private final String key;
  private final List<Operation> operations = new ArrayList<>();

  RegisterHistory(String key) {
    this.key = key;
  }

  String key() {
    return key;
  }

  int size() {
    return operations.size();
  }

  /// Adds an operation that has just returned.
  void completed(Caller caller, Operation.Action action, long startNanos) {
    operations.add(new Operation(caller.name(), action, startNanos, caller.world().nowNanos()));
  }

  /// Adds an operation that may take effect at any time from its start, or never.
  void possible(Caller caller, Operation.Action action, long startNanos) {
    operations.add(new Operation(caller.name(), action, startNanos, Operation.NEVER));
  }

  /// Adds a write that has just returned or failed.
  ///
  /// @param refused the action if the body of the reply is `false`
  void written(
      Caller caller,
      Reply reply,
      Operation.Action action,
      Operation.Action refused,
      long startNanos) {
    if (reply.isOk()) {
      completed(caller, reply.json().asBoolean() ? action : refused, startNanos);
    } else if (!reply.hadNoEffect()) {
      possible(caller, action, startNanos);
    }
  }

  void judge(World world) {
    Linearizability.firstUnexplained(operations)
        .ifPresent(unexplained ->
            world.check(
                false,
                "%s is not linearizable at %s; before it:%n%s",
                key,
                unexplained,
                before(unexplained)));
  }

  private String before(Operation unexplained) {
    List<String> earlier =
        operations.stream()
            .filter(it -> it.startNanos() < unexplained.endNanos())
            .sorted(Comparator.comparingLong(Operation::startNanos))
            .map(Operation::toString)
            .toList();
    return String.join(
        "\n", earlier.subList(Math.max(0, earlier.size() - EXCERPT), earlier.size()));
  }
}
