package org.consulkv.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.consulkv.client.ConsulException.Kind;
import org.jspecify.annotations.Nullable;

/// Selects healthy instances of a service by weighted round-robin, without a request. A watch
/// updates them; during an outage, the last known instances remain.
///
/// Use [#call], or use [#next()] and report the outcome with [#succeeded] or [#failed]. An instance
/// whose calls fail is ejected for a time, even if its checks still pass.
///
/// Threading: thread-safe; guarded by its own lock, which is not held during a call.
public final class LoadBalancer implements Watch {
  private final String name;
  private final QueryWatch<List<ServiceInstance>> watch;
  private final InstanceSelector selector;
  private volatile List<ServiceInstance> instances = List.of();

  /// The settings of a load balancer. Start with [#DEFAULT].
  ///
  /// @param zone the caller's zone; empty for no preference. Other zones get calls only while no
  ///   instance of this one is usable. An instance without a locality has the zone of its metadata
  ///   `zone`
  /// @param failureLimit the consecutive failed calls that eject an instance; 0 for no ejection
  /// @param ejectionTime the time of the first ejection. It doubles while the instance keeps
  ///   failing
  /// @param maxEjectionTime the limit of that time
  /// @param slowStart the time in which the share of a new instance grows from a tenth to its full
  ///   weight; zero for none
  /// @param stallTime the time after which `failureLimit` calls without an answer eject an instance
  ///   until it answers; zero for never. It applies to [LoadBalancer#call], and cancels no call
  public record Options(
      String zone,
      int failureLimit,
      Duration ejectionTime,
      Duration maxEjectionTime,
      Duration slowStart,
      Duration stallTime) {
    /// No zone and no slow start. Three calls that fail, or get no answer for a second, eject an
    /// instance for 5 seconds to 1 minute.
    public static final Options DEFAULT =
        new Options("", 3, Duration.ofSeconds(5), Duration.ofMinutes(1), Duration.ZERO);

    /// Validates the settings.
    public Options {
      Objects.requireNonNull(zone, "zone");
      if (failureLimit < 0) {
        throw new IllegalArgumentException("failureLimit must not be negative");
      }
      if (Transport.requirePositive("ejectionTime", ejectionTime).compareTo(maxEjectionTime) > 0) {
        throw new IllegalArgumentException("maxEjectionTime must be at least ejectionTime");
      }
      Transport.requireNotNegative("slowStart", slowStart);
      Transport.requireNotNegative("stallTime", stallTime);
    }

    /// Creates settings with a stall time of one second.
    public Options(
        String zone,
        int failureLimit,
        Duration ejectionTime,
        Duration maxEjectionTime,
        Duration slowStart) {
      this(zone, failureLimit, ejectionTime, maxEjectionTime, slowStart, Duration.ofSeconds(1));
    }

    /// Returns a copy that prefers this zone.
    public Options withZone(String zone) {
      return new Options(zone, failureLimit, ejectionTime, maxEjectionTime, slowStart, stallTime);
    }

    /// Returns a copy that ejects an instance after this many consecutive failed calls.
    public Options withFailureLimit(int failureLimit) {
      return new Options(zone, failureLimit, ejectionTime, maxEjectionTime, slowStart, stallTime);
    }

    /// Returns a copy with these times for the first and the longest ejection.
    public Options withEjectionTime(Duration first, Duration max) {
      return new Options(zone, failureLimit, first, max, slowStart, stallTime);
    }

    /// Returns a copy with this stall time.
    public Options withStallTime(Duration stallTime) {
      return new Options(zone, failureLimit, ejectionTime, maxEjectionTime, slowStart, stallTime);
    }

    /// Returns a copy with this time for the slow start.
    public Options withSlowStart(Duration slowStart) {
      return new Options(zone, failureLimit, ejectionTime, maxEjectionTime, slowStart, stallTime);
    }
  }

  /// Sends one request to an instance.
  ///
  /// @param <T> its result
  /// @param <E> its checked exception, such as [IOException]
  @FunctionalInterface
  public interface Call<T extends @Nullable Object, E extends Exception> {
    /// Throw only if the instance has failed. Return an error that the request itself has caused.
    T run(ServiceInstance instance) throws E, InterruptedException;
  }

  LoadBalancer(String name, QueryWatch<List<ServiceInstance>> watch, Options options) {
    this.name = name;
    this.watch = watch;
    selector =
        new InstanceSelector(
            options, System::nanoTime, () -> ThreadLocalRandom.current().nextDouble());
    watch.start(this::update);
  }

  /// Runs a call with the next instance, and records its outcome. If it could not connect, the
  /// other instances are tried, each once. After any other failure the request may have been sent,
  /// so it is not repeated.
  ///
  /// @throws E the failure of the last attempt, with the earlier ones as suppressed exceptions
  /// @throws ConsulException of the kind `NO_INSTANCE` if no instance is healthy
  public <T extends @Nullable Object, E extends Exception> T call(Call<T, E> call)
      throws E, InterruptedException {
    List<ServiceInstance> tried = new ArrayList<>();
    List<Exception> failures = new ArrayList<>();
    ServiceInstance instance = startCall(tried).orElseThrow(this::noInstance);
    while (true) {
      try {
        T result = call.run(instance);
        succeeded(instance);
        return result;
      } catch (Exception e) {
        if (e instanceof InterruptedException || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        failed(instance);
        tried.add(instance);
        Optional<ServiceInstance> other = couldNotConnect(e) ? startCall(tried) : Optional.empty();
        if (other.isEmpty()) {
          failures.stream().filter(earlier -> !earlier.equals(e)).forEach(e::addSuppressed);
          throw e;
        }
        failures.add(e);
        instance = other.get();
      }
    }
  }

  /// Returns the next instance; empty if none is healthy.
  public Optional<ServiceInstance> next() {
    return select(List.of());
  }

  /// Like [#next()], but waits up to this time for a healthy instance.
  public synchronized Optional<ServiceInstance> next(Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    long limit = TimeUnit.NANOSECONDS.convert(timeout);
    while (instances.isEmpty() && System.nanoTime() - start < limit) {
      TimeUnit.NANOSECONDS.timedWait(this, limit - (System.nanoTime() - start));
    }
    return next();
  }

  /// Records that an instance has responded to a call.
  public synchronized void succeeded(ServiceInstance instance) {
    selector.record(instance, true);
  }

  /// Records that an instance has caused a call to fail.
  public synchronized void failed(ServiceInstance instance) {
    selector.record(instance, false);
  }

  /// All healthy instances, including those that are ejected.
  public List<ServiceInstance> instances() {
    return instances;
  }

  @Override
  public boolean isStale() {
    return watch.isStale();
  }

  /// Stops updating the instances.
  @Override
  public void close() {
    watch.close();
  }

  private static boolean couldNotConnect(Exception error) {
    return ConsulException.causes(error)
        .anyMatch(cause ->
            cause instanceof ConnectException
                || cause instanceof HttpConnectTimeoutException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException);
  }

  private ConsulException noInstance() {
    return new ConsulException(
        Kind.NO_INSTANCE, name + " has no healthy instance" + watch.hiddenNote(), null);
  }

  private synchronized Optional<ServiceInstance> select(List<ServiceInstance> excluded) {
    return selector.next(excluded);
  }

  private synchronized Optional<ServiceInstance> startCall(List<ServiceInstance> excluded) {
    Optional<ServiceInstance> chosen = select(excluded);
    chosen.ifPresent(selector::started);
    return chosen;
  }

  private synchronized void update(List<ServiceInstance> healthy) {
    selector.update(healthy);
    instances = healthy;
    notifyAll();
  }
}
