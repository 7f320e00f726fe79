package org.consulkv.state.ca;

import org.consulkv.state.Outcome;

/// The result of a change to the built-in certificate authority.

public sealed interface CaOutcome extends Outcome {
  /// @param root the root in effect, whether or not the command stored it
  record Current(CaRoot root) implements CaOutcome {}
}
