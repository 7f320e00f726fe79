package org.consulkv.node.outage;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;

/// A read whose caller accepts an earlier answer if no server gives one.
///
/// Threading: its methods are called on any thread, and must not block.
public interface StaleRead {
  /// The secret of the caller's token; empty for none.
  String token();

  /// Equal for reads that may get each other's answers if they have the same token.
  byte[] question();

  /// Names the servers that the answer depends on. If they hang for one read, the others do not
  /// wait.
  String destination();

  /// How long the caller waits for a server if there is an earlier answer.
  Duration timeout();

  /// Whether the caller accepts this earlier answer.
  boolean accepts(Bytes answer, Duration age);

  /// The key or prefix that is read; empty for a read of the catalog.
  default Optional<Bytes> keyPrefix() {
    return Optional.empty();
  }

  /// Calls a server.
  ///
  /// @param waits whether to retry while no server can answer
  CompletableFuture<Bytes> send(boolean waits);

  Verdict judge(Bytes answer);

  /// The meaning of a server's answer for the earlier one.
  sealed interface Verdict {
    /// It replaces the earlier one.
    ///
    /// @param age of the server's own state
    record Keep(Duration age) implements Verdict {}

    /// An answer that is not kept.
    enum Other implements Verdict {
      /// The caller lacks the permission, so the earlier answer is forgotten.
      DENIED,
      /// The earlier answer is outdated, and is forgotten.
      OUTDATED,
      /// The server could not read the data, so the caller gets the earlier answer.
      UNAVAILABLE,
      /// It says nothing about the data, such as a refusal by a rate limit.
      UNRELATED
    }
  }
}
