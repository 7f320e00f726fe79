package org.consulkv.server.security.login;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits the running and the waiting calls for each key, so that those of one key cannot delay
/// those of another.
///
/// Threading: thread-safe; the map and the counts are guarded by this object's lock.
final class ConcurrencyLimit<K> {
  private static final int MAX_WAIT_SECONDS = 10;

  private final int maxRunning;
  private final int maxCalls;
  private final Map<K, Calls> byKey = new HashMap<>();

  /// Work that may block.
  interface Call<T> {
    T run() throws IOException, LoginException;
  }

  private final class Calls {
    final Semaphore running = new Semaphore(maxRunning, true);
    int count;
  }

  ConcurrencyLimit(int maxRunning, int maxWaiting) {
    this.maxRunning = maxRunning;
    maxCalls = maxRunning + maxWaiting;
  }

  /// Runs the call on this thread when it is its turn.
  ///
  /// @throws IOException also if too many calls wait, or this one has waited too long
  <T> T run(K key, Call<T> call) throws IOException, LoginException {
    Calls calls = enter(key);
    try {
      if (!calls.running.tryAcquire(MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
        throw tooMany();
      }
      try {
        return call.run();
      } finally {
        calls.running.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for other logins");
    } finally {
      leave(key, calls);
    }
  }

  private synchronized Calls enter(K key) throws IOException {
    Calls calls = byKey.computeIfAbsent(key, _ -> new Calls());
    if (calls.count == maxCalls) {
      throw tooMany();
    }
    calls.count++;
    return calls;
  }

  private synchronized void leave(K key, Calls calls) {
    if (--calls.count == 0) {
      byKey.remove(key);
    }
  }

  private static IOException tooMany() {
    return new IOException("too many logins are in progress");
  }
}
