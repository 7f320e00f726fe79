package org.consulkv.membership.pool;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.time.Durations;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.config.cluster.JoinConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.membership.AddressFinder;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Joins the configured agents (`retry_join`), and retries until one was joined. After that, it
/// still retries those that could not be reached: otherwise, servers that start together could form
/// two separate pools. A client agent starts again whenever no server is alive, without a limit of
/// attempts, because the servers may have been replaced.
///
/// The attempts are one interval apart on average: each pause is a random 50 to 150 % of its mean.
/// Within the first interval there are additional early attempts, the first after 125 ms and the
/// others with growing pauses, so that agents that start together join quickly. Early attempts do
/// not count for the limit of attempts.
///
/// Threading: guarded by its own lock; attempts run on the executor, one at a time, and only they
/// use the two collections.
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
  private final AddressFinder discover;
  private final @Nullable BooleanSupplier lostServers;

  /// The addresses that were reached, each with the number of other agents behind it.
  private final Map<String, Integer> reached = new HashMap<>();

  /// The entries whose addresses were all reached.
  private final Set<AutoJoinEntry> completed = new HashSet<>();

  private boolean rejoining;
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
  /// @param discover returns the addresses of an entry, or throws an [AgentException]; may block
  /// @param lostServers whether no server is alive; null for a server
  /// @param onGiveUp called when the last permitted attempt has failed
  RetryJoin(
      String label,
      JoinConfig.Retry config,
      Attempt attempt,
      AddressFinder discover,
      @Nullable BooleanSupplier lostServers,
      Timers timers,
      RandomSource randomSource,
      Executor blockingExecutor,
      Runnable onGiveUp) {
    this.label = label;
    this.config = config;
    this.attempt = attempt;
    this.discover = discover;
    this.lostServers = lostServers;
    this.timers = timers;
    this.randomSource = randomSource;
    this.blockingExecutor = blockingExecutor;
    this.onGiveUp = onGiveUp;
  }

  void start() {
    if (!config.isEmpty()) {
      LOG.atInfo().addKeyValue("cluster", label).log("Joining cluster...");
      blockingExecutor.execute(this::run);
    }
  }

  private void run() {
    if (!begin()) {
      return;
    }
    List<String> reasons = new ArrayList<>();
    inOrderOfAttempts(config.addresses()).forEach(address -> join(address, reasons));
    for (AutoJoinEntry discovery : config.discoveries()) {
      if (!completed.contains(discovery)) {
        join(discovery, reasons);
      }
    }
    finish(reasons);
  }

  /// Starts again from the beginning if the agent has lost all servers.
  private synchronized boolean begin() {
    if (!closed && joined && lostServers != null && lostServers.getAsBoolean()) {
      if (!rejoining) {
        LOG.atInfo().addKeyValue("cluster", label).log("no server is alive, joining again");
      }
      rejoining = true;
      reached.clear();
      completed.clear();
    } else {
      rejoining = false;
    }
    return !closed;
  }

  /// A client agent starts at a random address, because only the first that answers sends all
  /// members. In the configured order, one server would send them to the whole fleet.
  private List<String> inOrderOfAttempts(List<String> addresses) {
    List<String> order = new ArrayList<>(addresses);
    if (lostServers != null && order.size() > 1) {
      Collections.rotate(order, (int) randomSource.below(order.size()));
    }
    return order;
  }

  private void join(String address, List<String> reasons) {
    try {
      if (!reached.containsKey(address)) {
        reached.put(address, attempt.apply(address));
      }
    } catch (AgentException e) {
      reasons.add(String.valueOf(e.getMessage()).strip());
    } catch (RuntimeException e) {
      failedUnexpectedly(e, reasons);
    }
  }

  /// A platform may list agents some time after they have started, so an entry that finds only this
  /// agent is not completed.
  private void join(AutoJoinEntry discovery, List<String> reasons) {
    try {
      List<String> found = discover.addresses(discovery);
      LOG.atDebug()
          .addKeyValue("cluster", label)
          .addKeyValue("addresses", found)
          .log("discovered agents");
      inOrderOfAttempts(found).forEach(address -> join(address, reasons));
      if (reached.keySet().containsAll(found)
          && found.stream().anyMatch(address -> reached.getOrDefault(address, 0) > 0)) {
        completed.add(discovery);
      }
    } catch (AgentException e) {
      reasons.add(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      failedUnexpectedly(e, reasons);
    }
  }

  private void failedUnexpectedly(RuntimeException cause, List<String> reasons) {
    timers.taskFailed("retry_join", cause);
    reasons.add(String.valueOf(cause.getMessage()));
  }

  private synchronized void finish(List<String> reasons) {
    if (closed) {
      return;
    }
    boolean counts = untilCounted.isZero();
    if (counts) {
      attempts++;
      untilCounted = config.interval();
    }
    int agents = reached.values().stream().mapToInt(Integer::intValue).sum();
    if (!joined && (agents > 0 || reasons.isEmpty())) {
      joined = true;
      LOG.atInfo()
          .addKeyValue("cluster", label)
          .addKeyValue("num_agents", Math.max(1, agents))
          .log("Join cluster completed. Synced with initial agents");
    }
    if (!joined && config.max() > 0 && attempts >= config.max()) {
      LOG.atError().addKeyValue("cluster", label).log("max join retry exhausted, exiting");
      closed = true;
      onGiveUp.run();
      return;
    }
    Duration delay = nextDelay();
    boolean failed = !joined || (rejoining && agents == 0 && !reasons.isEmpty());
    if (failed && (counts || delay.compareTo(MIN_LOGGED_DELAY) >= 0)) {
      LOG.atWarn()
          .addKeyValue("cluster", label)
          .addKeyValue("retry_interval", GoDuration.format(delay))
          .addKeyValue("error", String.join("; ", reasons))
          .log("Join cluster failed, will retry");
    }
    if (lostServers != null || !reasons.isEmpty() || !completed.containsAll(config.discoveries())) {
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
