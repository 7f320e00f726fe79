package org.consulkv.registry.sync;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.registry.local.CatalogItem;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.SyncPlan.SyncStep;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Executes the steps of one round with limited concurrency. A step that its token does not permit
/// is only retried by the next full sync, because its result is unlikely to change earlier. A token
/// that exceeds a rate limit pauses, and the steps of other tokens continue.
///
/// Threading: guarded by its own lock.
final class SyncRound {
  private static final Logger LOG = LoggerFactory.getLogger("agent.anti_entropy");

  /// The errors after which other steps may succeed. A full server still accepts removals.
  private static final List<ErrorKind> ABOUT_ONE_STEP =
      List.of(ErrorKind.REFUSED, ErrorKind.BAD_REQUEST, ErrorKind.TOO_LARGE, ErrorKind.STORAGE);

  private final LocalState state;
  private final AntiEntropy.Catalog catalog;
  private final Queue<SyncStep> waiting;
  private final Consumer<String> limited;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private int inFlight;
  private @Nullable Throwable failure;

  private SyncRound(
      LocalState state,
      AntiEntropy.Catalog catalog,
      List<SyncStep> steps,
      Consumer<String> limited) {
    this.limited = limited;
    this.state = state;
    this.catalog = catalog;
    waiting = new ArrayDeque<>(steps);
  }

  /// Completes when all steps were tried, with the first failure if there was one.
  ///
  /// @param limited receives the tokens whose steps were left out, and must be tried later
  static CompletableFuture<Void> perform(
      LocalState state,
      AntiEntropy.Catalog catalog,
      List<SyncStep> steps,
      int maxConcurrent,
      Consumer<String> limited) {
    SyncRound round = new SyncRound(state, catalog, steps, limited);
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
      CompletableFuture<Void> answer =
          AsyncErrors.attempt(() -> catalog.change(current.command(), current.token()));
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

  private void completed(SyncStep step, @Nullable Throwable error) {
    boolean denied = error != null && isKind(error, ErrorKind.FORBIDDEN);
    if (error == null) {
      markSynced(step);
      for (CatalogItem item : step.covers().keySet()) {
        LOG.atDebug().addKeyValue(item.kind(), item.id()).log("Synced {}", item.kind());
      }
    } else if (denied) {
      markSynced(step);
      warning(step, error).log("sync blocked by ACLs");
    } else {
      warning(step, error).log("sync failed");
    }
    boolean isLimited = error != null && isKind(error, ErrorKind.TOO_MANY_REQUESTS);
    if (isLimited) {
      limited.accept(step.token());
    }
    synchronized (this) {
      inFlight--;
      if (isLimited) {
        waiting.removeIf(other -> other.token().equals(step.token()));
      } else if (error != null && !denied) {
        failure = failure == null ? error : failure;
        if (ABOUT_ONE_STEP.stream().noneMatch(kind -> isKind(error, kind))) {
          waiting.clear(); // the others would fail, too, each after its own timeout
        }
      }
    }
  }

  /// An exception must not leave the step in flight, because the round would never end.
  private void markSynced(SyncStep step) {
    AsyncErrors.reporting(() -> state.markSynced(step)).run();
  }

  private static boolean isKind(Throwable error, ErrorKind kind) {
    return AsyncErrors.cause(error) instanceof ApiException api && api.kind() == kind;
  }

  private static LoggingEventBuilder warning(SyncStep step, Throwable error) {
    LoggingEventBuilder warning = LOG.atWarn();
    for (CatalogItem item : step.covers().keySet()) {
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
