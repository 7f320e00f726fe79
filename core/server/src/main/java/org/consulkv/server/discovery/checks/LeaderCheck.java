package org.consulkv.server.discovery.checks;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.check.ExpiredOutput;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.state.Command;
import org.consulkv.state.StateView;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;

/// One registration of a check whose results the leader logs.
public interface LeaderCheck {
  /// Unique among the checks of all sources. A check that replaces this one has another id.
  String id();

  OwnCheck definition();

  /// False once the check was removed or replaced.
  boolean existsIn(StateView state);

  /// Empty before the first result.
  Optional<CheckResult> storedResult(StateView state);

  /// The id of the latest presence request in the log; empty if there is none.
  String storedPresence(StateView state);

  /// The index of the row with the [#storedPresence]; zero if there is none.
  long presenceIndex(StateView state);

  /// The status that a result leads to; see [CheckResult#status].
  String statusFor(CheckResult result);

  /// Equal for the checks whose results fit into one command.
  Reporter reporter();

  /// Called when the log has the expiry of its TTL.
  void expired(ServerObserver observer);

  /// Returns the output for the expiry of its TTL.
  default String expiredOutput(String lastOutput) {
    return ExpiredOutput.after(lastOutput);
  }

  /// Whether the state lacks this result.
  default boolean isChangedBy(CheckResult result, StateView state) {
    return !storedResult(state)
        .equals(Optional.of(new CheckResult(id(), statusFor(result), result.output())));
  }

  /// Creates the command that stores results.
  interface Reporter {
    /// @param presence the id of the presence request that the only result opens; empty for none
    Command report(List<CheckResult> results, String presence);

    default Command report(List<CheckResult> results) {
      return report(results, "");
    }
  }
}
