package org.consulkv.state.autopilot;

import org.consulkv.state.Outcome;

/// The result of a change to autopilot's configuration.
public sealed interface AutopilotOutcome extends Outcome {

  /// @param done false if the configuration has another ModifyIndex than expected; nothing was
  ///   changed then
  record Set(boolean done) implements AutopilotOutcome {}
}
