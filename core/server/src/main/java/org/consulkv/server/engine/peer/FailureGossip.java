package org.consulkv.server.engine.peer;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;

/// Reaches the members of the LAN pool that have failures which they cannot write.
///
/// Threading: thread-safe.
public interface FailureGossip {
  /// For a pool without other members.
  FailureGossip NONE =
      new FailureGossip() {
        @Override
        public List<Announcement> announcements() {
          return List.of();
        }

        @Override
        public CompletableFuture<Optional<Bytes>> ask(
            String member, Bytes query, Duration timeout) {
          return CompletableFuture.completedFuture(Optional.empty());
        }
      };

  /// A member that is alive, and has the tag for unwritten failures.
  ///
  /// @param id the UUID of its node
  /// @param tag changes when the member has a further failure
  record Announcement(String name, String id, String tag) {}

  List<Announcement> announcements();

  /// Returns the member's answer; empty after the timeout.
  CompletableFuture<Optional<Bytes>> ask(String member, Bytes query, Duration timeout);
}
