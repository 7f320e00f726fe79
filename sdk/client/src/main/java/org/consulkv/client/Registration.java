package org.consulkv.client;

import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps an instance registered. With consul-kv, the instance turns critical as soon as this
/// process dies; with Consul, after the TTL.
///
/// ```java
/// ServiceInstance instance = ServiceInstance.of("web", "10.0.0.7", 8080);
/// Path ready = Path.of("/run/web/ready");
/// Registration.Options options = Registration.Options.DEFAULT
///     .withHealth(() -> Files.exists(ready))
///     .withDrain(Duration.ofSeconds(5));
/// try (Registration registration = consul.services().register(instance, options)) {
///   Files.createFile(ready);
///   registration.update();
///   // Serve requests until it is time to stop.
/// }
/// // The instance is drained: stop the server now.
/// ```
///
/// In an outage, heartbeats are retried, and errors go to the client's error handler. An instance
/// that the agent has lost is registered again.
///
/// Threading: thread-safe.
public interface Registration extends Subscription {
  /// Reports the health now instead of with the next heartbeat. Does not block. In an outage, the
  /// next successful heartbeat reports it.
  void update();

  /// Whether the last contact with the agent has succeeded. Does not block. It is false in an
  /// outage, after [#close], and if the instance [was replaced][#isReplaced].
  boolean isRegistered();

  /// Whether a later process has registered the same ID. That is final: this registration sends no
  /// more heartbeats, and closing it leaves the other instance as it is. The client's error handler
  /// gets a [ConsulException] with the status 409 once. Does not block.
  ///
  /// Agents of Consul do not report this. There, both processes share the instance.
  default boolean isReplaced() {
    return false;
  }

  /// Deregisters the instance, and then blocks for the drain time. Stop serving afterwards. It does
  /// not wait if the instance was never healthy, or if the thread is interrupted.
  ///
  /// In an outage, it also blocks for the timeouts of its requests. It reports their failure to the
  /// client's error handler, and does not throw; the instance is critical after its TTL at the
  /// latest.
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
      Arguments.requirePositive("interval", interval);
      Arguments.requirePositive("timeout", timeout);
    }

    /// Returns a check of this URL with an interval and a timeout of 5 seconds.
    public static HttpCheck of(URI url) {
      return new HttpCheck(url, Duration.ofSeconds(5), Duration.ofSeconds(5), false);
    }
  }

  /// The settings of a registration. Start with [#DEFAULT]. No method blocks or contacts an agent.
  ///
  /// @param ttl the instance turns critical after this time without a heartbeat; three are sent in
  ///   it
  /// @param drain the time that callers get to notice the deregistration; may be zero
  /// @param health called for each heartbeat; while it hangs or throws, none is sent
  /// @param httpCheck must pass in addition to the heartbeats; null for none
  /// @param configStatus called for each heartbeat, to publish its result; null for none
  record Options(
      Duration ttl,
      Duration drain,
      BooleanSupplier health,
      @Nullable HttpCheck httpCheck,
      @Nullable Supplier<ConfigStatus> configStatus) {
    /// A TTL of 15 seconds, a drain time of 1 second, and always healthy.
    public static final Options DEFAULT =
        new Options(Duration.ofSeconds(15), Duration.ofSeconds(1), () -> true);

    /// Validates the settings.
    ///
    /// @throws IllegalArgumentException if the TTL is not positive, or the drain time is negative
    public Options {
      Arguments.requirePositive("ttl", ttl);
      Arguments.requireNotNegative("drain", drain);
      Objects.requireNonNull(health, "health");
    }

    /// Creates settings without an HTTP check.
    public Options(Duration ttl, Duration drain, BooleanSupplier health) {
      this(ttl, drain, health, null);
    }

    /// Creates settings that publish no configuration.
    public Options(
        Duration ttl, Duration drain, BooleanSupplier health, @Nullable HttpCheck httpCheck) {
      this(ttl, drain, health, httpCheck, null);
    }

    /// Returns a copy that publishes the instance's configuration in a further check, which always
    /// passes. Call [Registration#update] after a change, unless you pass a [ConfigTracker].
    public Options withConfigStatus(Supplier<ConfigStatus> configStatus) {
      return new Options(ttl, drain, health, httpCheck, configStatus);
    }

    /// Returns a copy that publishes which keys the binding has loaded or refused, but no values.
    /// So `consul kv put -guard` undoes a mistyped value, and `consul doctor` names its key. It
    /// replaces an earlier binding or [status][#withConfigStatus].
    public Options withConfig(ConfigBinding<?> binding) {
      return withConfigStatus(binding.tracker());
    }

    /// Returns a copy with this HTTP check.
    public Options withHttpCheck(HttpCheck httpCheck) {
      return new Options(ttl, drain, health, httpCheck, configStatus);
    }

    /// Returns a copy with this TTL.
    ///
    /// @throws IllegalArgumentException unless it is positive
    public Options withTtl(Duration ttl) {
      return new Options(ttl, drain, health, httpCheck, configStatus);
    }

    /// Returns a copy with this drain time.
    ///
    /// @throws IllegalArgumentException if it is negative
    public Options withDrain(Duration drain) {
      return new Options(ttl, drain, health, httpCheck, configStatus);
    }

    /// Returns a copy with this health check.
    public Options withHealth(BooleanSupplier health) {
      return new Options(ttl, drain, health, httpCheck, configStatus);
    }
  }
}
