package org.consulkv.registry.keycheck;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.WatchLoop;
import org.consulkv.server.discovery.checks.Assignment;
import org.consulkv.server.discovery.checks.AssignmentPage;

/// Follows the checks that this agent has to run, with one blocking call. While it fails, the agent
/// continues with the checks that it has.
///
/// Threading: one query at a time. Its lock ensures that the listener is not called after a close.
final class AssignmentWatch implements AutoCloseable {

  /// Follows a change, for each of its pages. It combines the changes that follow.
  private static final Duration PAUSE = Duration.ofMillis(200);

  /// A digest that is answered at once.
  private static final long UNKNOWN = -1;

  private final KeyCheckClient client;
  private final PeriodicTask task;
  private final Listener listener;

  private boolean closed;
  private long digest;
  private long restoreIndex = 1;
  private NextPage position = NextPage.START;

  /// @param sum the digest of the pages so far
  private record NextPage(String from, long sum, int pages) {
    static final NextPage START = new NextPage("", 0, 0);
  }

  /// Receives all checks after each change, page by page, so that they need not fit into memory.
  interface Listener {
    /// @param first whether a new list starts; the previous one may have remained incomplete
    void page(List<Assignment> checks, boolean first);

    /// Called after the last page. Returns whether it needs the same list again.
    boolean complete();

    /// Whether it needs the list again after a wait that has ended without a change, because it
    /// cannot repeat its reports without it.
    boolean needsRepetition();

    /// Completes when it can take another page.
    CompletableFuture<Void> awaitRoom();

    /// Called when a restore has replaced the results that the servers had.
    void restored();
  }

  AssignmentWatch(KeyCheckClient client, Timers timers, Backoff backoff, Listener listener) {
    this.client = client;

    this.listener = listener;
    // No warning after a failure: anti-entropy already logs one when no server can be reached.
    task = WatchLoop.of("key_check_watch", timers, backoff, this::query, this::received);
  }

  void start() {
    task.startAfter(Duration.ZERO);
  }

  /// @param pages the number of pages that were received of the current list
  private CompletableFuture<AssignmentPage> query(long pages) {
    if (pages == 0) {
      position = NextPage.START;
    }
    var page = new CompletableFuture<AssignmentPage>();
    var _ = listener.awaitRoom().thenRun(() -> fetch(page));
    return page;
  }

  private void fetch(CompletableFuture<AssignmentPage> page) {
    if (page.isCancelled()) {
      return;
    }
    var call = AsyncErrors.attempt(() -> client.awaitAssigned(digest, position.from()));
    var _ = AsyncErrors.cancelling(call, page);
    AsyncErrors.whenDone(
        call,
        (answer, failure) -> {
          if (failure == null) {
            page.complete(answer);
          } else {
            page.completeExceptionally(failure);
          }
        });
  }

  /// The digest is that of what was received, so a change between two pages ends the next wait.
  private synchronized WatchLoop.Next received(AssignmentPage page) {
    if (closed) {
      return new WatchLoop.Next(0, PAUSE);
    }
    long sum = position.sum() + page.checks().stream().mapToLong(Assignment::digest).sum();
    int pages = position.pages() + 1;
    if (page.restoreIndex() != restoreIndex) {
      listener.restored();
      restoreIndex = page.restoreIndex();
    }
    if (page.changed()) {
      digest = UNKNOWN;
      listener.page(page.checks(), pages == 1);
      if (!page.next().isEmpty()) {
        position = new NextPage(page.next(), sum, pages);
        return new WatchLoop.Next(pages, Duration.ZERO);
      }
      digest = listener.complete() ? UNKNOWN : sum;
    } else if (listener.needsRepetition()) {
      digest = UNKNOWN;
    }
    return new WatchLoop.Next(0, Durations.multiply(PAUSE, pages));
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    task.close(); // without the lock, because it cancels the client's call
  }
}
