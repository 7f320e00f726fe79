package org.consulkv.state.catalog;

import org.consulkv.state.Outcome;

/// The result of a catalog command. Errors are [Outcome.Failed].
public sealed interface CatalogOutcome extends Outcome {

  /// The command was applied, or there was nothing to change.
  record Done() implements CatalogOutcome {}

  Done DONE = new Done();
}
