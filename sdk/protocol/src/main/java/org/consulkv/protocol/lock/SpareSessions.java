package org.consulkv.protocol.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.protocol.http.ClientClock;
import org.jspecify.annotations.Nullable;

/// The sessions that the releases of fair locks have prepared. An acquisition that finds one needs
/// a single request. No session is used twice, so a late release cannot free a later lock.
///
/// Threading: guarded by its own lock, which is not held during requests.
public final class SpareSessions {
  /// The time between calls of [#tend]. It is less than a third of the shortest TTL.
  public static final Duration INTERVAL = Duration.ofMillis(500);

  private static final Duration MAX_IDLE = Duration.ofMinutes(1);
  private static final int MAX_SESSIONS = 64;

  private final ClientClock clock;
  private final List<Spare> spares = new ArrayList<>();
  private boolean isClosed;

  /// @param token another one may not be permitted to use the session
  private record Spare(LockSession session, String token, long sinceNanos) {}

  public SpareSessions(ClientClock clock) {
    this.clock = clock;
  }

  /// Removes the latest session with these settings.
  synchronized Optional<LockSession> take(LockSettings settings, String token) {
    for (int i = spares.size() - 1; i >= 0; i--) {
      Spare spare = spares.get(i);
      if (spare.session().hasSettings(settings) && spare.token().equals(token)) {
        return Optional.of(spares.remove(i).session());
      }
    }
    return Optional.empty();
  }

  /// Destroys a session as [LockSession#destroy] does, and keeps its successor.
  public void replace(LockSession used) {
    used.destroy(hasRoom()).ifPresent(next -> keep(new Spare(next, next.token(), clock.nanos())));
  }

  private synchronized boolean hasRoom() {
    return !isClosed && spares.size() < MAX_SESSIONS;
  }

  private void keep(Spare spare) {
    synchronized (this) {
      if (!isClosed) {
        spares.add(spare);
        return;
      }
    }
    spare.session().destroy();
  }

  public synchronized boolean isEmpty() {
    return spares.isEmpty();
  }

  /// Renews the sessions that are due, and destroys those that were not needed for long. One whose
  /// request fails is dropped, and expires.
  public void tend() {
    for (Spare spare = takeDue(); spare != null; spare = takeDue()) {
      if (clock.since(spare.sinceNanos()).compareTo(MAX_IDLE) > 0) {
        spare.session().destroy();
      } else if (spare.session().renew() && spare.session().isFresh()) {
        keep(spare);
      }
    }
  }

  private synchronized @Nullable Spare takeDue() {
    for (int i = 0; i < spares.size(); i++) {
      if (!spares.get(i).session().isFresh()) {
        return spares.remove(i);
      }
    }
    return null;
  }

  /// Destroys all sessions, and prepares no further ones.
  public void close() {
    List<Spare> left;
    synchronized (this) {
      isClosed = true;
      left = List.copyOf(spares);
      spares.clear();
    }
    left.forEach(spare -> spare.session().destroy());
  }
}
