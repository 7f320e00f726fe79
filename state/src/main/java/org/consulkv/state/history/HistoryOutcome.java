package org.consulkv.state.history;

import org.consulkv.state.Outcome;

/// The result of a [HistoryCommand].
public sealed interface HistoryOutcome extends Outcome {
  record Done() implements HistoryOutcome {}

  /// The numbers of keys that a rollback changed.
  record Restored(int written, int deleted) implements HistoryOutcome {}

  /// Nothing changed.
  record Unavailable(HistoryUnavailableException.Reason reason) implements HistoryOutcome {}
}
