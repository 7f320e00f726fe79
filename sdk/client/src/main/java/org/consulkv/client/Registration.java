package org.consulkv.client;

import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Keeps an instance registered. With consul-kv, the instance turns critical as soon as this
/// process dies; with Consul, after the TTL.
public interface Registration extends Subscription {
  /// Reports the health now instead of with the next heartbeat. It does not block.
  void update();

  /// Whether the last contact with the agent has succeeded.
  boolean isRegistered();

  /// Deregisters the instance, and then waits for the drain time, also if the agent cannot be
  /// reached. Stop serving afterwards. It does not wait if the instance was never healthy, or if
  /// the thread is interrupted.
  @Override
  void close();

  /// The settings of a registration. Start with [#DEFAULT].
  ///
  /// @param ttl the instance turns critical after this time without a heartbeat; three are sent in
  ///   it
  /// @param drain the time that callers get to notice the deregistration; may be zero
  /// @param health called for each heartbeat; while it hangs or throws, none is sent
  record Options(Duration ttl, Duration drain, BooleanSupplier health) {
    /// A TTL of 15 seconds, a drain time of 1 second, and always healthy.
    public static final Options DEFAULT =
        new Options(Duration.ofSeconds(15), Duration.ofSeconds(1), () -> true);

    /// Validates the settings.
    public Options {
      Transport.requirePositive("ttl", ttl);
      Transport.requireNotNegative("drain", drain);
      Objects.requireNonNull(health, "health");
    }

    /// Returns a copy with this TTL.
    public Options withTtl(Duration ttl) {
      return new Options(ttl, drain, health);
    }

    /// Returns a copy with this drain time.
    public Options withDrain(Duration drain) {
      return new Options(ttl, drain, health);
    }

    /// Returns a copy with this health check.
    public Options withHealth(BooleanSupplier health) {
      return new Options(ttl, drain, health);
    }
  }
}
