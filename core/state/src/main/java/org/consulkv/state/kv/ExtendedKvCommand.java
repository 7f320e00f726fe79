package org.consulkv.state.kv;

import java.time.Duration;
import java.util.List;
import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.consulkv.state.catalog.Check;
import org.jspecify.annotations.Nullable;

/// Commands for expiring keys, fencing numbers and checks of keys. Each needs a
/// [org.consulkv.state.Stamp] with a clock reading.
public sealed interface ExtendedKvCommand extends Command {
  /// Writes a value with a TTL. The outcome of a successful lock is [KvOutcome.Acquired].
  ///
  /// @param ttl zero for none
  /// @param binding null to keep the checks that the key has
  /// @param keepsValue whether a lock leaves the value of a key that exists
  record Write(
      KvCommand.ValueWrite write, Duration ttl, @Nullable Binding binding, boolean keepsValue)
      implements ExtendedKvCommand {
    public Write(KvCommand.ValueWrite write, Duration ttl, @Nullable Binding binding) {
      this(write, ttl, binding, false);
    }

    @Override
    public int requiredVersion() {
      return keepsValue ? StateVersion.FAIR_LOCKS : StateVersion.FIRST;
    }
  }

  /// Replaces the checks of a key without changing its entry.
  record Bind(Key key, Binding binding) implements ExtendedKvCommand {}

  /// Stores results of the own checks of keys that belong to one node.
  ///
  /// @param presence the id of the presence request that the only result opens; empty for none
  record Report(String node, List<CheckResult> results, String presence)
      implements ExtendedKvCommand {
    public Report {
      results = List.copyOf(results);
    }

    public Report(String node, List<CheckResult> results) {
      this(node, results, "");
    }
  }

  /// @param ownId see [BindingTables.BoundKey#ownId]
  /// @param status empty for a failure in the grace period
  record CheckResult(String ownId, String status, String output) {
    /// The status to store. A grace period starts again with the agent, and a key that passed
    /// before must not stay passing while its probes fail.
    public String statusFor(BindingTables.BoundKey bound) {
      Binding.OwnCheck own = bound.binding().own();
      if (!status.isEmpty() || own == null) {
        return status;
      }
      // The initial status may have been given for another value.
      return ValueTargets.followsValue(bound) ? Check.CRITICAL : own.initialStatus();
    }
  }

  /// Restarts the TTL of a key without changing its entry.
  ///
  /// @param ttl zero for the one that the key has
  record Renew(Key key, Duration ttl) implements ExtendedKvCommand {}

  /// Stores the [RolloutSecret], unless there is one.
  record CreateSecret(String value) implements ExtendedKvCommand {
    @Override
    public int requiredVersion() {
      return StateVersion.ROLLOUT_SECRET;
    }
  }

  /// Deletes keys that are due, the earliest first.
  record Expire(int limit) implements ExtendedKvCommand {}
}
