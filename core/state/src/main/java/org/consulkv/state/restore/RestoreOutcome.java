package org.consulkv.state.restore;

import java.util.List;
import org.consulkv.state.Outcome;

/// The result of a step of a restore. If a step fails, the result is [Outcome.Failed] and the state
/// is unchanged.
public sealed interface RestoreOutcome extends Outcome {

  /// The step succeeded; more steps have to follow.
  record Staged() implements RestoreOutcome {}

  /// The state was replaced.
  record Restored() implements RestoreOutcome {}

  /// A copy was refused, because it would undo the changes of clients to these tables.
  record Conflict(List<String> tables) implements RestoreOutcome {}
}
