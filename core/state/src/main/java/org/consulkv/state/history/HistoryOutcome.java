package org.consulkv.state.history;

import org.consulkv.state.Outcome;
import org.consulkv.state.kv.Key;

/// The result of a [HistoryCommand].
public sealed interface HistoryOutcome extends Outcome {
  record Done() implements HistoryOutcome {}

  /// The numbers of keys that a rollback changed, and [skipped][RollbackPlan#skipped].
  record Restored(int written, int deleted, int skipped) implements HistoryOutcome {}

  /// The former values of the key, up to this index, must also leave the change log.
  record Purged(Key key, long index) implements HistoryOutcome {}

  /// Nothing changed, because a key was changed after the index that the rollback names.
  record Conflict() implements HistoryOutcome {}

  /// Nothing changed.
  record Unavailable(HistoryUnavailableException.Reason reason) implements HistoryOutcome {}
}
