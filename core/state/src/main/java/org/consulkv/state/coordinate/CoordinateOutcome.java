package org.consulkv.state.coordinate;

import org.consulkv.state.Outcome;

/// The result of a coordinate command.
public sealed interface CoordinateOutcome extends Outcome {

  /// The coordinates of all nodes that exist were set.
  record Updated() implements CoordinateOutcome {}
}
