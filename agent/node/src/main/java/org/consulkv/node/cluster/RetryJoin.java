package org.consulkv.node.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.time.Durations;
import org.consulkv.config.JoinConfig;
import org.consulkv.node.lifecycle.AgentException;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Joins the configured agents (`retry_join`), and retries until one was joined. After that, it
/// still retries those that could not be reached: otherwise, servers that start together could form
/// two separate pools.
///
/// The attempts are one interval apart on average: each pause is a random 50 to 150 % of its mean.
/// Within the first interval there are additional early attempts, the first after 125 ms and the
/// others with growing pauses, so that agents that start together join quickly. Early attempts do
/// not count for the limit of attempts.
///
/// Threading: guarded by its own lock; attempts run on the executor, one at a time.
final class RetryJoin implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration FIRST_DELAY = Duration.ofMillis(125);

  /// Failures before a shorter pause are not logged, unless the attempt counts.
  private static final Duration MIN_LOGGED_DELAY = Duration.ofSeconds(2);

  private final String label;
  private final JoinConfig.Retry config;
  private final Attempt attempt;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Executor blockingExecutor;
  private final Runnable onGiveUp;
  private List<String> missing;
  private int attempts;

  /// Pause before the next early attempt.
  private Duration earlyDelay = FIRST_DELAY;

  /// Time until the next attempt that counts.
  private Duration untilCounted = Duration.ZERO;

  private boolean joined;
  private @Nullable Scheduled next;
  private boolean closed;

  /// Tries to join one address, and blocks until the result is known.
  interface Attempt extends Function<String, Integer> {
    /// @return the number of agents that were joined; 0 if the address is this agent's own
    /// @throws AgentException if the address could not be joined
    @Override
    Integer apply(String address);
  }

  /// @param label `LAN` or `WAN`
  /// @param onGiveUp called when the last permitted attempt has failed
  RetryJoin(
      String label,
      JoinConfig.Retry config,
      Attempt attempt,
      Timers timers,
      RandomSource randomSource,
      Executor blockingExecutor,
      Runnable onGiveUp) {
    this.label = label;
    this.config = config;
    this.attempt = attempt;
    this.timers = timers;
    this.randomSource = randomSource;
    this.blockingExecutor = blockingExecutor;
    this.onGiveUp = onGiveUp;
    missing = config.addresses();
  }

  void start() {
    if (!missing.isEmpty()) {
      LOG.atInfo().addKeyValue("cluster", label).log("Joining cluster...");
      blockingExecutor.execute(this::run);
    }
  }

  private void run() {
    List<String> failed = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    int reached = 0;
    boolean onlySelf = true;
    for (String address : missing()) {
      try {
        int count = attempt.apply(address);
        reached += count;
        onlySelf &= count == 0;
      } catch (AgentException e) {
        onlySelf = false;
        failed.add(address);
        reasons.add(String.valueOf(e.getMessage()).strip());
      }
    }
    finish(failed, reasons, reached, onlySelf);
  }

  private synchronized List<String> missing() {
    return closed ? List.of() : missing;
  }

  private synchronized void finish(
      List<String> failed, List<String> reasons, int reached, boolean onlySelf) {
    if (closed) {
      return;
    }
    boolean counts = untilCounted.isZero();
    if (counts) {
      attempts++;
      untilCounted = config.interval();
    }
    missing = failed;
    if (!joined && (reached > 0 || onlySelf)) {
      joined = true;
      LOG.atInfo()
          .addKeyValue("cluster", label)
          .addKeyValue("num_agents", Math.max(1, reached))
          .log("Join cluster completed. Synced with initial agents");
    }
    if (!joined && config.max() > 0 && attempts >= config.max()) {
      LOG.atError().addKeyValue("cluster", label).log("max join retry exhausted, exiting");
      closed = true;
      onGiveUp.run();
      return;
    }
    Duration delay = nextDelay();
    if (!joined && (counts || delay.compareTo(MIN_LOGGED_DELAY) >= 0)) {
      LOG.atWarn()
          .addKeyValue("cluster", label)
          .addKeyValue("retry_interval", GoDuration.format(delay))
          .addKeyValue("error", String.join("; ", reasons))
          .log("Join cluster failed, will retry");
    }
    if (!missing.isEmpty()) {
      next = timers.after(randomSource.around(delay), () -> blockingExecutor.execute(this::run));
    }
  }

  private Duration nextDelay() {
    Duration delay = untilCounted;
    if (attempts == 1 && earlyDelay.compareTo(untilCounted) < 0) {
      delay = earlyDelay;
      earlyDelay = Durations.multiply(earlyDelay, 2);
    }
    untilCounted = untilCounted.minus(delay);
    return delay;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (next != null) {
      next.cancel();
    }
  }
}
