package org.consulkv.registry.sync;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.BlockingThreads;
import org.consulkv.ports.loop.RetryAfter;
import org.consulkv.registry.local.CatalogItem;
import org.consulkv.registry.local.CatalogItem.OfNode;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.SyncPlan.SyncStep;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.CatalogCommand;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Executes the steps of one round with limited concurrency. A step that the servers refuse goes to
/// [Fallbacks], and one because of load pauses its [Lane]. Other steps continue in both cases.
///
/// Threading: guarded by its own lock.
final class SyncRound {
  private static final Logger LOG = LoggerFactory.getLogger("agent.anti_entropy");

  private final LocalState state;
  private final AntiEntropy.Catalog catalog;
  private final Fallbacks fallbacks;
  private final Queue<SyncStep> waiting;
  private final Listener listener;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private int inFlight;
  private @Nullable Throwable failure;

  /// The steps that pause together. Servers under load prefer the results of checks and removals,
  /// so these do not wait behind a refused registration.
  ///
  /// @param isUrgent false for the registration of a service, or of only the node
  record Lane(String token, boolean isUrgent) implements Comparable<Lane> {
    static Lane of(SyncStep step) {
      return new Lane(
          step.token(),
          !(step.command() instanceof CatalogCommand.Register register)
              || (register.service().isEmpty() && !register.checks().isEmpty()));
    }

    @Override
    public int compareTo(Lane other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// Learns of the writes that must be tried later.
  interface Listener {
    /// Called for a lane whose steps were left out because of a rate limit or an overload.
    void limited(Lane lane);

    /// Called for an item that was refused.
    ///
    /// @param isNew false if its previous write was refused too
    /// @return whether to log a warning
    boolean refused(boolean isNew);
  }

  private SyncRound(
      LocalState state,
      AntiEntropy.Catalog catalog,
      BlockingThreads threads,
      List<SyncStep> steps,
      Listener listener) {
    this.listener = listener;
    this.state = state;
    this.catalog = catalog;
    fallbacks = new Fallbacks(state, catalog, threads);
    waiting = new ArrayDeque<>(steps);
  }

  /// Completes when all steps were tried, or fails with the first error that is about all of them.
  static CompletableFuture<Void> perform(
      LocalState state,
      AntiEntropy.Catalog catalog,
      BlockingThreads threads,
      List<SyncStep> steps,
      int maxConcurrent,
      Listener listener) {
    SyncRound round = new SyncRound(state, catalog, threads, steps, listener);
    for (int i = 0; i < maxConcurrent; i++) {
      round.runSteps();
    }
    round.endIfDone();
    return round.done;
  }

  /// Executes steps until one has to wait for its answer. A loop, so that immediate answers do not
  /// recurse.
  private void runSteps() {
    for (SyncStep step = nextStep(); step != null; step = nextStep()) {
      SyncStep current = step;
      CompletableFuture<Void> answer = write(current);
      if (!answer.isDone()) {
        AsyncErrors.whenDone(
            answer,
            (_, error) -> {
              completed(current, error);
              runSteps();
            });
        return;
      }
      completed(step, answer.isCompletedExceptionally() ? answer.exceptionNow() : null);
    }
    endIfDone();
  }

  private synchronized @Nullable SyncStep nextStep() {
    SyncStep step = waiting.poll();
    while (step != null && !state.beginSending(step)) {
      step = waiting.poll();
    }
    if (step != null) {
      inFlight++;
    }
    return step;
  }

  private CompletableFuture<Void> write(SyncStep step) {
    return AsyncErrors.attempt(() -> catalog.change(step.command(), step.token()))
        .thenRun(() -> step.covers().forEach(this::markSynced))
        .exceptionallyCompose(error ->
            Fallbacks.isRefusal(error)
                ? CompletableFuture.runAsync(() -> fallBack(step, error), fallbacks.threads())
                : CompletableFuture.failedFuture(error));
  }

  /// If the step included the node, the token may lack only that permission. The other items then
  /// stay due, and are planned again without it.
  private void fallBack(SyncStep step, Throwable refusal) {
    boolean hasNode = step.covers().keySet().stream().anyMatch(OfNode.class::isInstance);
    List<CatalogItem> items =
        step.covers().keySet().stream()
            .filter(item -> !hasNode || item instanceof OfNode)
            .sorted(Comparator.comparing(CatalogItem::kind).thenComparing(CatalogItem::id))
            .toList();
    for (CatalogItem item : items) {
      long version = step.version(item);
      if (fallbacks.write(step, item)) {
        markSynced(item, version);
      } else if (listener.refused(state.markRefused(item, version))) {
        warnOfRefusal(item, refusal);
      }
    }
  }

  private static void warnOfRefusal(CatalogItem item, Throwable refusal) {
    if (Fallbacks.isKind(refusal, ErrorKind.FORBIDDEN)) {
      warning(List.of(item), refusal).log("sync blocked by ACLs");
    } else {
      warning(List.of(item), refusal).log("sync failed");
    }
  }

  private void markSynced(CatalogItem item, long version) {
    state.markSynced(item, version);
    LOG.atDebug().addKeyValue(item.kind(), item.id()).log("Synced {}", item.kind());
  }

  private void completed(SyncStep step, @Nullable Throwable error) {
    if (error != null) {
      warning(step.covers().keySet(), error).log("sync failed");
    }
    boolean isLimited = error != null && RetryAfter.isLoad(error);
    if (isLimited) {
      listener.limited(Lane.of(step));
    }
    synchronized (this) {
      inFlight--;
      if (isLimited) {
        waiting.removeIf(other -> Lane.of(other).equals(Lane.of(step)));
      } else if (error != null) {
        failure = failure == null ? error : failure;
        waiting.clear(); // the others would fail, too, each after its own timeout
      }
    }
  }

  private static LoggingEventBuilder warning(Iterable<CatalogItem> items, Throwable error) {
    LoggingEventBuilder warning = LOG.atWarn();
    for (CatalogItem item : items) {
      warning = warning.addKeyValue(item.kind(), item.id());
    }
    return warning.addKeyValue("error", AsyncErrors.cause(error).getMessage());
  }

  private void endIfDone() {
    Throwable first;
    synchronized (this) {
      if (inFlight > 0 || !waiting.isEmpty()) {
        return;
      }
      first = failure;
    }
    if (first == null) {
      done.complete(null);
    } else {
      done.completeExceptionally(first);
    }
  }
}
