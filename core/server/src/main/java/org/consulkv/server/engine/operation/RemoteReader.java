package org.consulkv.server.engine.operation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.Indexed;

/// Runs reads on a server of one other datacenter. The agent provides it.
///
/// Threading: thread-safe, and does not block.
public interface RemoteReader {
  /// @param token the secret; empty for none
  <T> CompletableFuture<Indexed<T>> read(Read<T> read, String token, QueryOptions options);

  /// The options for a read that compares a replica with the state. The server supplies the index.
  ///
  /// @param blocks whether to wait for a change if there is no difference
  static QueryOptions comparing(boolean blocks) {
    return blocks ? QueryOptions.DEFAULT.blocking(0, Duration.ofSeconds(30)) : QueryOptions.DEFAULT;
  }
}
