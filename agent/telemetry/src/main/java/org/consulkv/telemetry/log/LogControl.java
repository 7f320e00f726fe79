package org.consulkv.telemetry.log;

import org.consulkv.config.telemetry.LogLevel;

/// Controls the level and the streams of an agent's log.
public interface LogControl extends LogStream {
  /// Changes the level of the agent's own log; streams keep their levels.
  void setLevel(LogLevel newLevel);
}
