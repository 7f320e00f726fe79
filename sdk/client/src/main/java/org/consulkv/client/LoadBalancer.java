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
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.http.ClientError;
import org.jspecify.annotations.Nullable;

/// Selects healthy instances of a service by weighted round-robin, without a request. A watch
/// updates them; during an outage, the last known instances remain.
///
/// ```java
/// HttpClient http = HttpClient.newHttpClient();
/// try (LoadBalancer web = consul.services().balancer("web")) {
///   HttpResponse<String> response = web.call(instance -> {
///     HttpRequest request = HttpRequest.newBuilder(instance.uri("http").resolve("prices"))
///         .timeout(Duration.ofSeconds(2))
///         .build();
///     return http.send(request, HttpResponse.BodyHandlers.ofString());
///   });
///   System.out.println(response.body());
/// }
/// ```
///
/// Use [#call], or use [#next()] and report the outcome with [#succeeded] or [#failed]. An instance
/// whose calls fail is ejected for a time, even if its checks still pass.
///
/// When an agent crashes, its instances leave discovery although they still serve. So if no healthy
/// instance remains, those that have only lost their agent get the calls for the [grace
/// period][Options#emptyGracePeriod()]. One that fails a check, is in maintenance mode or was
/// deregistered gets none.
///
/// All balancers of a client for one service share one watch, which stops while they are
/// [idle][Options#idleTimeout()]. The next call of [#call], [#next()] or [#instances] _resumes_ it,
/// and blocks for up to 1.5 seconds to get the current instances.
///
/// Threading: thread-safe; guarded by its own lock, which is not held during a call.
public final class LoadBalancer implements Watch {
  private final SharedWatch.Lease lease;
  private final Duration emptyGracePeriod;
  private final InstanceSelector selector;

  /// The list that the selector has.
  private List<ServiceInstance> candidates;

  /// The settings of a load balancer. Start with [#DEFAULT]. No method blocks or contacts an agent.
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
  /// @param emptyGracePeriod how long the former instances get the calls after the last healthy one
  ///   has left discovery with its agent; zero to fail at once
  /// @param idleTimeout the time without a use after which the watch stops; zero for never, which
  ///   suits callers that must not block
  /// @param maxEjectionPercent the largest share of the instances that is ejected at a time, from 1
  ///   to 100. It always allows one; [OutlierDetector] describes the rounding
  public record Options(
      String zone,
      int failureLimit,
      Duration ejectionTime,
      Duration maxEjectionTime,
      Duration slowStart,
      Duration stallTime,
      Duration emptyGracePeriod,
      Duration idleTimeout,
      int maxEjectionPercent) {
    /// No zone and no slow start. Three calls that fail, or get no answer for a second, eject an
    /// instance for 5 seconds to 1 minute. At most half of the instances are ejected. The grace
    /// period is 30 seconds, and the idle timeout 1 minute.
    public static final Options DEFAULT =
        new Options("", 3, Duration.ofSeconds(5), Duration.ofMinutes(1), Duration.ZERO);

    /// Validates the settings.
    ///
    /// @throws IllegalArgumentException if a value is negative, the ejection times are not positive
    ///   and in order, or the percentage is out of range
    public Options {
      Objects.requireNonNull(zone, "zone");
      if (failureLimit < 0) {
        throw new IllegalArgumentException("failureLimit must not be negative");
      }
      if (Arguments.requirePositive("ejectionTime", ejectionTime).compareTo(maxEjectionTime) > 0) {
        throw new IllegalArgumentException("maxEjectionTime must be at least ejectionTime");
      }
      Arguments.requireNotNegative("slowStart", slowStart);
      Arguments.requireNotNegative("stallTime", stallTime);
      Arguments.requireNotNegative("emptyGracePeriod", emptyGracePeriod);
      Arguments.requireNotNegative("idleTimeout", idleTimeout);
      if (maxEjectionPercent < 1 || maxEjectionPercent > 100) {
        throw new IllegalArgumentException("maxEjectionPercent must be from 1 to 100");
      }
    }

    /// Creates settings that eject at most half of the instances.
    ///
    /// @throws IllegalArgumentException if a value is out of range
    public Options(
        String zone,
        int failureLimit,
        Duration ejectionTime,
        Duration maxEjectionTime,
        Duration slowStart,
        Duration stallTime,
        Duration emptyGracePeriod,
        Duration idleTimeout) {
      this(
          zone,
          failureLimit,
          ejectionTime,
          maxEjectionTime,
          slowStart,
          stallTime,
          emptyGracePeriod,
          idleTimeout,
          50);
    }

    /// Creates settings whose other values are those of [#DEFAULT].
    ///
    /// @throws IllegalArgumentException if a value is out of range
    public Options(
        String zone,
        int failureLimit,
        Duration ejectionTime,
        Duration maxEjectionTime,
        Duration slowStart) {
      this(
          zone,
          failureLimit,
          ejectionTime,
          maxEjectionTime,
          slowStart,
          Duration.ofSeconds(1),
          Duration.ofSeconds(30),
          Duration.ofMinutes(1));
    }

    /// Returns a copy that prefers this zone.
    public Options withZone(String zone) {
      return with(it -> it.zone = zone);
    }

    /// Returns a copy that ejects an instance after this many consecutive failed calls.
    ///
    /// @throws IllegalArgumentException if it is negative
    public Options withFailureLimit(int failureLimit) {
      return with(it -> it.failureLimit = failureLimit);
    }

    /// Returns a copy with these times for the first and the longest ejection.
    ///
    /// @throws IllegalArgumentException unless `first` is positive, and `max` at least as long
    public Options withEjectionTime(Duration first, Duration max) {
      return with(it -> {
        it.ejectionTime = first;
        it.maxEjectionTime = max;
      });
    }

    /// Returns a copy that ejects at most this share of the instances at a time.
    ///
    /// @throws IllegalArgumentException unless it is from 1 to 100
    public Options withMaxEjectionPercent(int maxEjectionPercent) {
      return with(it -> it.maxEjectionPercent = maxEjectionPercent);
    }

    /// Returns a copy with this stall time.
    ///
    /// @throws IllegalArgumentException if it is negative
    public Options withStallTime(Duration stallTime) {
      return with(it -> it.stallTime = stallTime);
    }

    /// Returns a copy with this grace period for an empty list.
    ///
    /// @throws IllegalArgumentException if it is negative
    public Options withEmptyGracePeriod(Duration emptyGracePeriod) {
      return with(it -> it.emptyGracePeriod = emptyGracePeriod);
    }

    /// Returns a copy with this idle timeout.
    ///
    /// @throws IllegalArgumentException if it is negative
    public Options withIdleTimeout(Duration idleTimeout) {
      return with(it -> it.idleTimeout = idleTimeout);
    }

    /// Returns a copy with this time for the slow start.
    ///
    /// @throws IllegalArgumentException if it is negative
    public Options withSlowStart(Duration slowStart) {
      return with(it -> it.slowStart = slowStart);
    }

    private Options with(Consumer<Draft> change) {
      var it = new Draft();
      change.accept(it);
      return new Options(
          it.zone,
          it.failureLimit,
          it.ejectionTime,
          it.maxEjectionTime,
          it.slowStart,
          it.stallTime,
          it.emptyGracePeriod,
          it.idleTimeout,
          it.maxEjectionPercent);
    }

    /// A copy of the options to change.
    ///
    /// Threading: confined to one call.
    private final class Draft {
      String zone = zone();
      int failureLimit = failureLimit();
      Duration ejectionTime = ejectionTime();
      Duration maxEjectionTime = maxEjectionTime();
      Duration slowStart = slowStart();
      Duration stallTime = stallTime();
      Duration emptyGracePeriod = emptyGracePeriod();
      Duration idleTimeout = idleTimeout();
      int maxEjectionPercent = maxEjectionPercent();
    }
  }

  /// Sends one request to an instance.
  ///
  /// @param <T> its result
  /// @param <E> its checked exception, such as [IOException]
  @FunctionalInterface
  public interface Call<T extends @Nullable Object, E extends Exception> {
    /// Sends the request, on the thread of the caller. Return an error that the request itself has
    /// caused, so that it does not count against the instance.
    ///
    /// @throws E if the instance has failed
    /// @throws InterruptedException if the thread is interrupted
    T run(ServiceInstance instance) throws E, InterruptedException;
  }

  LoadBalancer(Watches.Source source, List<String> tags, Options options) {
    emptyGracePeriod = options.emptyGracePeriod();
    lease = source.lease(tags, options.idleTimeout());
    selector =
        new InstanceSelector(
            options, System::nanoTime, () -> ThreadLocalRandom.current().nextDouble());
    candidates = lease.history().healthy();
    selector.update(candidates);
  }

  /// Runs a call with the next instance, and records its outcome. If it could not connect, the
  /// other instances are tried, each once. After any other failure the request may have been sent,
  /// so it is not repeated.
  ///
  /// Blocks while the call runs on this thread, so give your request a timeout. In an outage, it
  /// uses the last known instances.
  ///
  /// @throws E the failure of the last attempt, with the earlier ones as suppressed exceptions
  /// @throws InterruptedException if the call throws it, which is no failure of the instance
  /// @throws ConsulException of the kind `NO_INSTANCE` if no instance is healthy, and no grace
  ///   period applies
  /// @throws IllegalStateException if the watch has to resume, and the client is closed
  public <T extends @Nullable Object, E extends Exception> T call(Call<T, E> call)
      throws E, InterruptedException {
    List<ServiceInstance> tried = new ArrayList<>();
    List<Exception> failures = new ArrayList<>();
    lease.use();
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

  /// Returns the next instance; empty if none is healthy, and no grace period applies. Blocks only
  /// to resume the watch. In an outage, it uses the last known instances.
  ///
  /// @throws IllegalStateException if the watch has to resume, and the client is closed
  public Optional<ServiceInstance> next() {
    lease.use();
    return select(List.of());
  }

  /// Like [#next()], but blocks for up to this time while there is no instance.
  ///
  /// @throws InterruptedException if the thread is interrupted while it waits
  /// @throws IllegalStateException if the watch has to resume, and the client is closed
  public Optional<ServiceInstance> next(Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    long limit = TimeUnit.NANOSECONDS.convert(timeout);
    Optional<ServiceInstance> chosen = next();
    if (chosen.isPresent()) {
      return chosen;
    }
    Semaphore updates = new Semaphore(0);
    Runnable listener = updates::release;
    lease.addListener(listener);
    try {
      do {
        chosen = next();
      } while (chosen.isEmpty()
          && updates.tryAcquire(
              Math.max(0, limit) - (System.nanoTime() - start), TimeUnit.NANOSECONDS));
      return chosen;
    } finally {
      lease.removeListener(listener);
    }
  }

  /// Records that an instance has responded to a call. Does not block, and ignores an unknown
  /// instance.
  public synchronized void succeeded(ServiceInstance instance) {
    refresh();
    selector.record(instance, true);
  }

  /// Records that an instance has caused a call to fail. Does not block, and ignores an unknown
  /// instance. Other balancers are not affected.
  public synchronized void failed(ServiceInstance instance) {
    refresh();
    selector.record(instance, false);
  }

  /// Returns all healthy instances, including those that are ejected. It is empty during a grace
  /// period. Blocks only to resume the watch. In an outage, it returns the last known instances.
  ///
  /// @throws IllegalStateException if the watch has to resume, and the client is closed
  public List<ServiceInstance> instances() {
    lease.use();
    return lease.history().healthy();
  }

  /// Whether the instances may be out of date: in an outage, during a grace period, and while the
  /// watch is stopped. Does not block. It counts as a use, but does not resume the watch.
  @Override
  public boolean isStale() {
    return lease.isStale(emptyGracePeriod);
  }

  /// Stops updating the instances; the last ones remain. The last balancer of a service blocks
  /// until the thread of the watch has ended, which needs no agent.
  @Override
  public void close() {
    lease.close();
  }

  private static boolean couldNotConnect(Exception error) {
    return ClientError.causes(error)
        .anyMatch(cause ->
            cause instanceof ConnectException
                || cause instanceof HttpConnectTimeoutException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException);
  }

  private ConsulException noInstance() {
    return new ConsulException(Kind.NO_INSTANCE, lease.lack(), null);
  }

  private synchronized Optional<ServiceInstance> select(List<ServiceInstance> excluded) {
    refresh();
    return selector.next(excluded);
  }

  private synchronized Optional<ServiceInstance> startCall(List<ServiceInstance> excluded) {
    Optional<ServiceInstance> chosen = select(excluded);
    chosen.ifPresent(selector::started);
    return chosen;
  }

  private synchronized void refresh() {
    List<ServiceInstance> current = lease.candidates(emptyGracePeriod);
    if (!current.equals(candidates)) {
      selector.update(current);
    }
    candidates = current;
  }
}
