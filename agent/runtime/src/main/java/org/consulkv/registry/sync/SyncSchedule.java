package org.consulkv.registry.sync;

/// Decides which round runs next. One round runs at a time, and requests that arrive meanwhile are
/// combined. A failed round is followed by a full one, but only after a new request, so that an
/// outage causes no busy loop. A step function without time.
///
/// Threading: guarded by its owner's lock.
final class SyncSchedule {
  /// The round to start now.
  enum Next {
    NONE,
    PARTIAL,
    FULL
  }

  private boolean running;
  private boolean failed;
  private boolean fullRequested;
  private boolean partialRequested;

  /// Called after a local change.
  Next changeOccurred() {
    if (awaitsRetry()) {
      return fullSyncDue();
    }
    partialRequested = true;
    return next();
  }

  /// Called when a full sync is due.
  Next fullSyncDue() {
    fullRequested = true;
    failed = false;
    return next();
  }

  /// Called when a round ended.
  Next roundEnded(boolean succeeded) {
    running = false;
    failed = !succeeded;
    return next();
  }

  /// Whether another round is waiting to start.
  boolean hasRequests() {
    return fullRequested || partialRequested;
  }

  boolean isRunning() {
    return running;
  }

  /// Whether the last round failed and its retry is not due yet.
  boolean awaitsRetry() {
    return failed && !running;
  }

  private Next next() {
    if (running || failed || !hasRequests()) {
      return Next.NONE;
    }
    Next next = fullRequested ? Next.FULL : Next.PARTIAL;
    running = true;
    fullRequested = false;
    partialRequested = false;
    return next;
  }
}
