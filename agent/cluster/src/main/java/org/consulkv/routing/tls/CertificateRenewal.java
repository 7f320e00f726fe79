package org.consulkv.routing.tls;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.loop.Backoff;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when a client agent requests a certificate: after 50 to 70 % of the lifetime of the last
/// one, with exponential backoff after failures, and early when a server refuses it.
///
/// Threading: guarded by its own lock. One request at a time runs on the executor.
final class CertificateRenewal implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.auto_encrypt");
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
  private static final Backoff BACKOFF = Backoff.doubling(MIN_PAUSE, Duration.ofSeconds(30));

  private final Supplier<Duration> request;
  private final Clock clock;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Executor executor;
  private @Nullable Scheduled next;
  private long earliestNanos;
  private int failures;
  private boolean running;
  private boolean retriesEarly;
  private boolean changedWhileRunning;
  private boolean outdatedWhileRunning;
  private boolean closed;

  /// @param request installs a new certificate and returns its lifetime, or throws; may block
  CertificateRenewal(
      Supplier<Duration> request,
      Clock clock,
      Timers timers,
      RandomSource randomSource,
      Executor executor) {
    this.request = request;
    this.clock = clock;
    this.timers = timers;
    this.randomSource = randomSource;
    this.executor = executor;
    earliestNanos = clock.nanos();
  }

  /// Requests a certificate soon, unless a request is running or waiting for its retry.
  synchronized void renew() {
    if (!running && failures == 0) {
      schedule(Duration.ofNanos(earliestNanos - clock.nanos()));
    }
  }

  /// As [#renew], but also after a running request, which has a former token.
  synchronized void renewAnew() {
    outdatedWhileRunning = running;
    renew();
  }

  /// Retries a failed request at once, because there is a new server or token. Such a retry does
  /// not lengthen the backoff.
  synchronized void retryNow() {
    if (running) {
      changedWhileRunning = true;
    } else if (failures > 0) {
      retriesEarly = true;
      schedule(Duration.ZERO);
    }
  }

  private void schedule(Duration pause) {
    if (next != null) {
      next.cancel();
    }
    next = closed ? null : timers.after(pause, this::start);
  }

  private synchronized void start() {
    if (!running && !closed) {
      running = true;
      changedWhileRunning = false;
      outdatedWhileRunning = false;
      executor.execute(this::run);
    }
  }

  private void run() {
    try {
      succeeded(request.get());
    } catch (RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("error", e.getMessage())
          .log("failed to get a certificate from the servers, will retry");
      failed();
    }
  }

  private synchronized void succeeded(Duration lifetime) {
    running = false;
    failures = 0;
    retriesEarly = false;
    earliestNanos = clock.nanos() + MIN_PAUSE.toNanos();
    schedule(
        Durations.divide(lifetime, 2).plusNanos(randomSource.below(1 + lifetime.toNanos() / 5)));
    if (outdatedWhileRunning) {
      renew();
    }
  }

  private synchronized void failed() {
    running = false;
    failures += retriesEarly ? 0 : 1;
    retriesEarly = changedWhileRunning;
    long pauseNanos = BACKOFF.pause(failures).toNanos();
    schedule(
        changedWhileRunning
            ? Duration.ZERO
            : Duration.ofNanos(pauseNanos - randomSource.below(pauseNanos / 2)));
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (next != null) {
      next.cancel();
    }
  }
}
