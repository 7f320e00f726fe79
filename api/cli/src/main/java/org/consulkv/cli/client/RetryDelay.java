package org.consulkv.cli.client;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Waits between attempts. Tests replace it with virtual time.
public interface RetryDelay {
  /// Waits in real time. It may return early.
  RetryDelay REAL =
      time -> {
        LockSupport.parkNanos(time.toNanos());
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      };

  void pause(Duration time) throws InterruptedException;
}
