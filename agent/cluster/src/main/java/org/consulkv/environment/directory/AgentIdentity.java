package org.consulkv.environment.directory;

import java.util.Optional;
import java.util.concurrent.Executor;
import org.consulkv.config.AgentConfig;
import org.consulkv.ports.RandomSource;

/// The id of this agent's node, and its locked data directory.
///
/// @param nodeId a UUID
/// @param directory empty in dev mode
public record AgentIdentity(String nodeId, Optional<DataDirectory> directory)
    implements AutoCloseable {
  /// Locks the data directory and determines the node's id.
  ///
  /// @throws org.consulkv.environment.AgentException if the directory cannot be used
  public static AgentIdentity acquire(AgentConfig config, RandomSource randomSource) {
    return acquire(config, randomSource, Runnable::run);
  }

  /// @param logging may defer log messages until the agent's log has started
  public static AgentIdentity acquire(
      AgentConfig config, RandomSource randomSource, Executor logging) {
    Optional<DataDirectory> directory = config.process().dataDir().map(DataDirectory::open);
    try {
      return new AgentIdentity(
          NodeId.of(config.node(), directory, randomSource, logging), directory);
    } catch (RuntimeException e) {
      directory.ifPresent(DataDirectory::close);
      throw e;
    }
  }

  @Override
  public void close() {
    directory.ifPresent(DataDirectory::close);
  }
}
