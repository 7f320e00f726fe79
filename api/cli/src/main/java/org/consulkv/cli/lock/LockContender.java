package org.consulkv.cli.lock;

import java.time.Duration;

/// One client that competes for a lock.
///
/// Threading: one thread acquires the lock, then another watches it, and a third one may release
/// it.
interface LockContender {
  /// Tries to acquire the lock until the deadline.
  ///
  /// @return whether the lock is held
  boolean tryAcquire(LockDeadline deadline) throws InterruptedException;

  /// Waits for a change.
  ///
  /// @param wait the longest time to wait
  /// @return whether the lock is still held
  boolean isStillHeld(Duration wait);

  /// Whether the lock is still held. It asks in a way that no limit of the token refuses a holder.
  boolean holdsKey();

  /// Releases the lock.
  void release();

  /// Deletes the lock's keys unless another client uses them.
  ///
  /// @return false if another client uses them
  boolean cleanUp();
}
