package org.consulkv.ports.loop;

import java.time.Duration;
import org.consulkv.ports.RandomSource;

/// The pauses between the attempts of something that keeps failing.
@FunctionalInterface
public interface Backoff {
  /// For calls to other agents: 1, 2, 4, 8 and then 16 seconds.
  Backoff DEFAULT = doubling(Duration.ofSeconds(1), Duration.ofSeconds(16));

  /// For a leader's own writes, which should resume soon after the log does.
  Backoff EVERY_SECOND = fixed(Duration.ofSeconds(1));

  /// @param failures the number of consecutive failures, from 1
  Duration pause(int failures);

  static Backoff fixed(Duration pause) {
    return _ -> pause;
  }

  static Backoff doubling(Duration first, Duration max) {
    return failures ->
        Duration.ofNanos(
            Math.min(max.toNanos(), (long) Math.scalb((double) first.toNanos(), failures - 1)));
  }

  /// For watches that every agent has, and that can wait: from 10 to 20 seconds.
  static Backoff slow(RandomSource random) {
    Duration least = Duration.ofSeconds(10);
    return _ -> least.plusNanos(random.below(least.toNanos()));
  }

  /// Varies each pause as [RandomSource#around] does.
  default Backoff jittered(RandomSource random) {
    return failures -> random.around(pause(failures));
  }
}
