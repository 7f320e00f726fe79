package org.consulkv.client;

import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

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

  /// A check in which the agent requests a URL; for an agentless instance, the leader does. The
  /// instance is critical until the first request succeeds.
  ///
  /// @param url must respond with a status from 200 to 299
  /// @param interval the time between two requests
  /// @param timeout the time limit of a request
  /// @param tlsSkipVerify whether to accept any certificate
  record HttpCheck(URI url, Duration interval, Duration timeout, boolean tlsSkipVerify) {
    /// Validates the settings.
    ///
    /// @throws IllegalArgumentException if the URL is not one of HTTP, or a time is not positive
    public HttpCheck {
      if (!url.toString().matches("(?i)https?://[^/].*")) {
        throw new IllegalArgumentException("url must start with http:// or https://, not " + url);
      }
      Transport.requirePositive("interval", interval);
      Transport.requirePositive("timeout", timeout);
    }

    /// Returns a check of this URL with an interval and a timeout of 5 seconds.
    public static HttpCheck of(URI url) {
      return new HttpCheck(url, Duration.ofSeconds(5), Duration.ofSeconds(5), false);
    }
  }

  /// The settings of a registration. Start with [#DEFAULT].
  ///
  /// @param ttl the instance turns critical after this time without a heartbeat; three are sent in
  ///   it
  /// @param drain the time that callers get to notice the deregistration; may be zero
  /// @param health called for each heartbeat; while it hangs or throws, none is sent
  /// @param httpCheck must pass in addition to the heartbeats; null for none
  record Options(
      Duration ttl, Duration drain, BooleanSupplier health, @Nullable HttpCheck httpCheck) {
    /// A TTL of 15 seconds, a drain time of 1 second, and always healthy.
    public static final Options DEFAULT =
        new Options(Duration.ofSeconds(15), Duration.ofSeconds(1), () -> true);

    /// Validates the settings.
    public Options {
      Transport.requirePositive("ttl", ttl);
      Transport.requireNotNegative("drain", drain);
      Objects.requireNonNull(health, "health");
    }

    /// Creates settings without an HTTP check.
    public Options(Duration ttl, Duration drain, BooleanSupplier health) {
      this(ttl, drain, health, null);
    }

    /// Returns a copy with this HTTP check.
    public Options withHttpCheck(HttpCheck httpCheck) {
      return new Options(ttl, drain, health, httpCheck);
    }

    /// Returns a copy with this TTL.
    public Options withTtl(Duration ttl) {
      return new Options(ttl, drain, health, httpCheck);
    }

    /// Returns a copy with this drain time.
    public Options withDrain(Duration drain) {
      return new Options(ttl, drain, health, httpCheck);
    }

    /// Returns a copy with this health check.
    public Options withHealth(BooleanSupplier health) {
      return new Options(ttl, drain, health, httpCheck);
    }
  }
}
