package org.consulkv.node.cache;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;

/// Fetches an answer from a server.
@FunctionalInterface
public interface Fetcher {
  /// Must not block. Cancelling the future cancels the request.
  ///
  /// @param index 0 for an immediate answer; otherwise the answer may wait for a higher index
  CompletableFuture<Bytes> from(long index);

  /// An answer of a server.
  ///
  /// @param index the answer's index; a watch waits for a higher one
  /// @param bytes its approximate size
  record FetchResult<A>(A answer, long index, long bytes) {}
}
