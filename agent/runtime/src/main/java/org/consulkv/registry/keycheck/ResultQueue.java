package org.consulkv.registry.keycheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.registry.local.DeferredOutputs;
import org.consulkv.server.discovery.checks.ResultValidator;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the results of checks to the servers in batches, one at a time. A new status is sent at
/// once, and new output alone is deferred. All results are repeated periodically, because a late
/// report may have replaced them; servers log only those that differ. The repetition also shows the
/// leader that the checks still run, so it is an empty report while they have no result yet.
///
/// Threading: guarded by its own lock, which is not held during calls of the client.
final class ResultQueue implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// Collects the results of a batch.
  private static final Duration DELAY = Duration.ofMillis(20);

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
  private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

  /// Unsent results of [#addOnce] above which their source has to wait.
  private static final int MAX_BACKLOG = 8192;

  private final KeyCheckClient client;
  private final Timers timers;
  private final RandomSource randomSource;
  private final DeferredOutputs deferrals;

  /// The results that the servers should have.
  private final Map<String, CheckResult> published = new HashMap<>();

  private final Map<String, CheckResult> deferred = new HashMap<>();
  private final SequencedSet<String> unsent = new LinkedHashSet<>();

  /// The results of the report that has no answer yet.
  private List<CheckResult> inFlight = List.of();

  /// The ids of those published results that are dropped when the servers have them.
  private final Set<String> once = new HashSet<>();

  /// Completes, and is replaced, after each report that leaves no excess backlog.
  private CompletableFuture<Void> room = new CompletableFuture<>();

  /// The ids of the checks that run.
  private final Set<String> expected = new HashSet<>();

  /// Whether the next report is sent even if it has no results.
  private boolean due;

  private boolean sending;
  private boolean failing;
  private @Nullable Scheduled repetition;

  ResultQueue(
      KeyCheckClient client, Timers timers, RandomSource randomSource, DeferredOutputs deferrals) {
    this.client = client;
    this.timers = timers;
    this.randomSource = randomSource;
    this.deferrals = deferrals;
  }

  /// Records that a check has started.
  synchronized void expect(String id) {
    expected.add(id);
    schedule(DELAY);
  }

  synchronized void add(CheckResult result) {
    String id = result.ownId();
    if (once.contains(id)) {
      forget(id);
    }
    CheckResult last = published.get(id);
    if (result.equals(last)) {
      deferred.remove(id);
    } else if (last != null
        && last.status().equals(result.status())
        && deferrals.defer(id, () -> endDelay(id))) {
      deferred.put(id, result);
    } else {
      deferrals.cancel(id);
      deferred.remove(id);
      publish(result);
    }
  }

  /// Sends a result until the servers have it, and does not keep it for repetitions.
  synchronized void addOnce(CheckResult result) {
    once.add(result.ownId());
    publish(result);
  }

  /// Completes when so few results of [#addOnce] are unsent that the caller may add more.
  synchronized CompletableFuture<Void> awaitRoom() {
    if (once.size() <= MAX_BACKLOG) {
      return CompletableFuture.completedFuture(null);
    }
    return room.copy();
  }

  /// Drops the results of a check that has stopped.
  synchronized void remove(String id) {
    expected.remove(id);
    forget(id);
  }

  private void forget(String id) {
    deferrals.cancel(id);
    deferred.remove(id);
    published.remove(id);
    unsent.remove(id);
    once.remove(id);
  }

  private synchronized void endDelay(String id) {
    CheckResult result = deferrals.endDelay(id) ? deferred.remove(id) : null;
    if (result != null) {
      publish(result);
    }
  }

  private void publish(CheckResult result) {
    published.put(result.ownId(), result);
    unsent.add(result.ownId());
    schedule(DELAY);
  }

  private synchronized void repeat() {
    repetition = null;
    due = !expected.isEmpty();
    sendAll();
  }

  /// The ids of the checks whose latest result is critical, and may be unknown to the servers.
  synchronized List<String> unwrittenFailures() {
    return Stream.concat(inFlight.stream().map(CheckResult::ownId), unsent.stream())
        .map(published::get)
        .filter(result -> result != null && result.status().equals(Check.CRITICAL))
        .map(CheckResult::ownId)
        .toList();
  }

  /// Sends all results again.
  synchronized void sendAll() {
    unsent.addAll(published.keySet());
    schedule(DELAY);
  }

  private void schedule(Duration delay) {
    if (repetition == null && !(published.isEmpty() && expected.isEmpty())) {
      repetition = timers.after(randomSource.around(REPEAT_INTERVAL), this::repeat);
    }
    if (!sending && (due || !unsent.isEmpty())) {
      sending = true;
      timers.after(delay, this::send);
    }
  }

  private void send() {
    List<CheckResult> batch = takeBatch();
    if (batch != null) {
      AsyncErrors.whenDone(
          AsyncErrors.attempt(() -> client.report(batch)),
          (_, failure) -> {
            sent(batch, failure);
            announceRoom();
          });
    }
  }

  private void announceRoom() {
    CompletableFuture<Void> awaited;
    synchronized (this) {
      if (once.size() > MAX_BACKLOG) {
        return;
      }
      awaited = room;
      room = new CompletableFuture<>();
    }
    awaited.complete(null); // without the lock, because the waiter calls the client
  }

  /// Returns null if there is nothing to send.
  private synchronized @Nullable List<CheckResult> takeBatch() {
    List<CheckResult> batch = new ArrayList<>();
    int room = KeyCheckClient.MAX_OUTPUTS_LENGTH;
    while (!unsent.isEmpty()
        && batch.size() < KeyCheckClient.MAX_RESULTS
        && room >= ResultValidator.MAX_OUTPUT_LENGTH) {
      CheckResult result = Objects.requireNonNull(published.get(unsent.removeFirst()));
      batch.add(result);
      room -= result.output().length();
    }
    sending = due || !batch.isEmpty();
    due = false;
    inFlight = batch;
    return sending ? batch : null;
  }

  private synchronized void sent(List<CheckResult> batch, @Nullable Throwable failure) {
    sending = false;
    inFlight = List.of();
    if (failure != null) {
      batch.stream().map(CheckResult::ownId).filter(published::containsKey).forEach(unsent::add);
      if (!failing && !unsent.isEmpty()) {
        LOG.atWarn()
            .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
            .log("failed to report key health check results, will retry");
      }
    } else {
      batch.stream()
          .map(CheckResult::ownId)
          .filter(id -> once.contains(id) && !unsent.contains(id))
          .forEach(this::forget);
    }
    failing = failure != null;
    schedule(failing ? randomSource.around(RETRY_PAUSE) : Duration.ZERO);
  }

  @Override
  public synchronized void close() {
    expected.clear();
    due = false;
    List.copyOf(published.keySet()).forEach(this::remove);
    if (repetition != null) {
      repetition.cancel();
    }
  }
}
