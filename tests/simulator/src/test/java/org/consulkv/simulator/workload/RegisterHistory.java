package org.consulkv.simulator.workload;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.testkit.linearizability.Linearizability;
import org.consulkv.testkit.linearizability.Operation;

/// The operations on one register, for the check of [Linearizability]. The history ends with the
/// next restore: an operation that returns later may have met either state, and so counts as
/// unknown.
///
/// Threading: confined to the simulation's thread.
final class RegisterHistory {
  /// The check takes exponential time in the worst case.
  private static final int MAX_OPERATIONS = 80;

  private static final int EXCERPT = 12;

  private final String key;
  private final SimulatedCluster cluster;
  private final long restoreIndex;
  private final List<Operation> operations = new ArrayList<>();

  /// Registers of which a few are in use at a time. A new key replaces one whose history is long or
  /// has ended.
  static final class Keys {
    private final String prefix;
    private final List<RegisterHistory> all = new ArrayList<>();
    private final Map<Integer, RegisterHistory> inUse = new HashMap<>();

    Keys(String prefix) {
      this.prefix = prefix;
    }

    /// @param count the number in use
    RegisterHistory pick(Caller caller, int count) {
      return inUse.compute(
          caller.random().between(1, count),
          (_, used) -> {
            if (used != null && used.operations.size() < MAX_OPERATIONS && !used.hasEnded()) {
              return used;
            }
            all.add(new RegisterHistory(prefix + all.size(), caller.cluster()));
            return all.getLast();
          });
    }

    List<RegisterHistory> all() {
      return all;
    }
  }

  private RegisterHistory(String key, SimulatedCluster cluster) {
    this.key = key;
    this.cluster = cluster;
    restoreIndex = cluster.restoreIndex();
  }

  String key() {
    return key;
  }

  String path() {
    return "/v1/kv/" + key;
  }

  boolean hasEnded() {
    return cluster.restoreIndex() != restoreIndex;
  }

  /// Adds an operation that has just returned.
  void completed(Caller caller, Operation.Action action, long startNanos) {
    if (!hasEnded()) {
      operations.add(new Operation(caller.name(), action, startNanos, caller.world().nowNanos()));
    }
  }

  /// Adds an operation that may take effect at any time from its start, or never.
  void possible(Caller caller, Operation.Action action, long startNanos) {
    operations.add(new Operation(caller.name(), action, startNanos, Operation.NEVER));
  }

  /// Sends a write whose response is `true` or `false`, and adds it.
  ///
  /// @param refused the action for `false`
  /// @return whether the response is `true`
  boolean write(Caller caller, Request request, Operation.Action action, Operation.Action refused) {
    long startNanos = caller.world().nowNanos();
    return add(caller, startNanos, caller.send(request), action, refused);
  }

  /// As [#write], for one whose reply has just arrived.
  boolean add(
      Caller caller,
      long startNanos,
      Reply reply,
      Operation.Action action,
      Operation.Action refused) {
    boolean isDone = reply.isOk() && reply.json().asBoolean();
    if (reply.isOk() && !hasEnded()) {
      completed(caller, isDone ? action : refused, startNanos);
    } else if (!reply.hadNoEffect()) {
      possible(caller, action, startNanos);
    }
    return isDone;
  }

  /// Reads the key, and adds that unless it fails.
  ///
  /// @param query empty, or starts with `?`
  /// @param value returns the value of the register
  Optional<KeyValue> read(Caller caller, String query, ToIntFunction<KeyValue> value) {
    long startNanos = caller.world().nowNanos();
    Optional<KeyValue> found = KeyValue.of(caller.send(Request.get(path() + query)));
    found.ifPresent(it -> completed(caller, new Operation.Read(value.applyAsInt(it)), startNanos));
    return found;
  }

  void judge() {
    Linearizability.firstUnexplained(operations)
        .ifPresent(unexplained ->
            cluster
                .world()
                .check(
                    false,
                    "%s is not linearizable at %s, after:%n%s",
                    key,
                    describe(unexplained),
                    before(unexplained)));
  }

  private String before(Operation unexplained) {
    List<String> earlier =
        operations.stream()
            .filter(it -> it.startNanos() < unexplained.endNanos())
            .sorted(Comparator.comparingLong(Operation::startNanos))
            .map(RegisterHistory::describe)
            .toList();
    return String.join(
        "\n", earlier.subList(Math.max(0, earlier.size() - EXCERPT), earlier.size()));
  }

  /// Has the times of the trace.
  private static String describe(Operation operation) {
    return String.format(
        Locale.ROOT,
        "%s of %s from %.6f to %.6f",
        operation.action(),
        operation.client(),
        operation.startNanos() / 1e9,
        operation.known() ? operation.endNanos() / 1e9 : Double.POSITIVE_INFINITY);
  }
}
