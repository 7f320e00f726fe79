package org.consulkv.supervisor;

import java.time.Duration;
import org.consulkv.rollout.Revision;

/// What an instance knows of files that it has given up without a refusal. A refusal stops the
/// version in the whole service, so the failure must be the version's, and not the instance's.
sealed interface Suspicion {

  /// It has given up no files, or has refused them.
  record None() implements Suspicion {}

  /// The program did not start with the files. They are refused once it runs with its fallback. If
  /// it cannot start with that either, the fault is local.
  record Pending(Revision revision, Preparation.Refused refused) implements Suspicion {}

  /// The instance was in maintenance mode or failing anyway. It publishes a local fault, so that
  /// others judge the version, and tries again later.
  ///
  /// @param sinceNanos when it was last seen in maintenance mode, or gave the files up
  record Postponed(Revision revision, String reason, long sinceNanos) implements Suspicion {
    /// Spares a program that fails with a bad version a constant series of restarts.
    static final Duration PAUSE = Duration.ofSeconds(15);
  }

  /// Whether the instance must not load this revision at present.
  default boolean holdsBack(Revision other) {
    return switch (this) {
      case None _ -> false;
      case Pending it -> it.revision().version().equals(other.version());
      case Postponed it -> it.revision().version().equals(other.version());
    };
  }

  /// The local fault to publish; empty without one.
  default String fault() {
    return this instanceof Postponed it ? it.reason() : "";
  }
}
