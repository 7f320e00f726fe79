package org.consulkv.node.keycheck;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.server.keycheck.Assignment;
import org.consulkv.server.keycheck.AssignmentPage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows the checks that this agent has to run, with one blocking call. While it fails, the agent
/// continues with the checks that it has.
///
/// Threading: guarded by its own lock, which is not held during calls of the client.
final class AssignmentWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// Follows a change, for each of its pages. It combines the changes that follow.
  private static final Duration PAUSE = Duration.ofMillis(200);

  /// The pause after a failure doubles up to the maximum.
  private static final Duration MAX_RETRY_PAUSE = Duration.ofSeconds(10);

  /// A digest that is answered at once.
  private static final long UNKNOWN = -1;

  private final KeyCheckClient client;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Listener listener;

  private long digest;
  private long restoreIndex = 1;
  private Duration retryPause = PAUSE;
  private boolean closed;
  private @Nullable Scheduled timer;
  private @Nullable CompletableFuture<?> pending;

  /// Receives all checks after each change, page by page, so that they need not fit into memory.
  interface Listener {
    /// @param first whether a new list starts; the previous one may have remained incomplete
    void page(List<Assignment> checks, boolean first);

    /// Called after the last page. Returns whether it needs the same list again.
    boolean complete();

    /// Called when a restore has replaced the results that the servers had.
    void restored();
  }

  AssignmentWatch(
      KeyCheckClient client, Timers timers, RandomSource randomSource, Listener listener) {
    this.client = client;
    this.timers = timers;
    this.randomSource = randomSource;
    this.listener = listener;
  }

  synchronized void start() {
    if (!closed) {
      queryAfter(Duration.ZERO);
    }
  }

  private void queryAfter(Duration pause) {
    timer = timers.after(pause, () -> query("", 0, 1));
  }

  /// @param sum the digest of the pages before this one
  private void query(String from, long sum, int pages) {
    CompletableFuture<AssignmentPage> answer = client.awaitAssigned(digest(), from);
    if (!track(answer)) {
      answer.cancel(false);
      return;
    }
    var _ =
        answer.whenComplete((page, failure) -> {
          if (failure != null) {
            failed(failure);
            return;
          }
          long total = sum + page.checks().stream().mapToLong(Assignment::digest).sum();
          if (received(page, total, pages)) {
            query(page.next(), total, pages + 1);
          }
        });
  }

  private synchronized long digest() {
    return digest;
  }

  private synchronized boolean track(CompletableFuture<?> answer) {
    pending = answer;
    return !closed;
  }

  /// Returns whether to ask for the next page. The digest is that of what was received, so a change
  /// between two pages ends the next wait.
  private synchronized boolean received(AssignmentPage page, long sum, int pages) {
    if (closed) {
      return false;
    }
    if (page.restoreIndex() != restoreIndex) {
      restoreIndex = page.restoreIndex();
      listener.restored();
    }
    if (page.changed()) {
      digest = UNKNOWN;
      listener.page(page.checks(), pages == 1);
      if (!page.next().isEmpty()) {
        return true;
      }
      digest = listener.complete() ? UNKNOWN : sum;
    }
    retryPause = PAUSE;
    queryAfter(Durations.multiply(PAUSE, pages));
    return false;
  }

  /// Anti-entropy fails for the same reasons, and warns of them.
  private synchronized void failed(Throwable failure) {
    if (closed) {
      return;
    }
    LOG.atDebug()
        .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
        .log("failed to get the checks of keys, will retry");
    queryAfter(randomSource.around(retryPause));
    retryPause = Collections.min(List.of(Durations.multiply(retryPause, 2), MAX_RETRY_PAUSE));
  }

  @Override
  public void close() {
    CompletableFuture<?> open;
    synchronized (this) {
      closed = true;
      open = pending;
      if (timer != null) {
        timer.cancel();
      }
    }
    if (open != null) {
      open.cancel(false);
    }
  }
}
