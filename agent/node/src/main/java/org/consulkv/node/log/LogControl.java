package org.consulkv.node.log;

import org.consulkv.config.LogLevel;

/// What an agent can do with its log, besides writing to it.
public interface LogControl extends LogStream {
  /// Changes the level of the agent's own log; streams keep their levels.
  void setLevel(LogLevel newLevel);
}
