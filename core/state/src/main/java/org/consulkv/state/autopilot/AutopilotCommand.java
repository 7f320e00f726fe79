package org.consulkv.state.autopilot;

import org.consulkv.state.Command;

/// A change to autopilot's configuration.
public sealed interface AutopilotCommand extends Command {

  /// Replaces the configuration.
  ///
  /// @param expectedIndex the ModifyIndex that the current configuration must have, 0 if none was
  ///   written yet; negative to replace any
  record Set(AutopilotConfig config, long expectedIndex) implements AutopilotCommand {}
}
