package org.consulkv.state.session;

import org.consulkv.state.Outcome;

/// The result of a session command. Errors are [Outcome.Failed].
public sealed interface SessionOutcome extends Outcome {

  record Created(SessionId id, boolean isSelfFencing) implements SessionOutcome {}

  /// The session does not exist any more.
  record Destroyed() implements SessionOutcome {}
}
