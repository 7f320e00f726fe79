package org.consulkv.state.query;

import org.consulkv.state.Outcome;

/// The result of a command on prepared queries. Errors are [Outcome.Failed].
public sealed interface QueryOutcome extends Outcome {

  record Stored(QueryId id) implements QueryOutcome {}

  /// The query does not exist any more.
  record Deleted() implements QueryOutcome {}
}
