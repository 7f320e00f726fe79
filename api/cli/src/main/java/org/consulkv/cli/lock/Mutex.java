package org.consulkv.cli.lock;

import java.time.Duration;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.retry.RetryDelay;

/// A key that one session can hold at a time. The protocol and the flags of the key are the same as
/// in Consul's other clients.
final class Mutex implements LockContender {
  /// Marks keys that are locks: 0x2ddccbc058a50c18.
  private static final String FLAGS = "3304740253564472344";

  /// After a holder has lost its lock, others can acquire it only after the lock delay. This is the
  /// time between attempts.
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final LockRequests kv;
  private final String key;
  private final String session;
  private final RetryDelay pause;
  private long index; // used by one thread at a time

  Mutex(LockRequests kv, String key, String session, RetryDelay pause) {
    this.kv = kv;
    this.key = key;
    this.session = session;
    this.pause = pause;
  }

  @Override
  public boolean tryAcquire(LockDeadline deadline) throws InterruptedException {
    while (!deadline.isOver()) {
      LockRequests.Pair pair = read(deadline.longestWait());
      if (pair.session().equals(session)) {
        return true;
      } else if (pair.session().isEmpty()) {
        if (kv.acquire(key, session, FLAGS, "")) {
          return true;
        }
        if (readNow().session().isEmpty()) {
          pause.pause(deadline.wait(RETRY));
        }
        index = 0;
      }
    }
    return false;
  }

  private LockRequests.Pair read(Duration wait) {
    LockRequests.ReadResult found = kv.read(key, index, wait);
    index = found.index();
    return lock(found);
  }

  private LockRequests.Pair readNow() {
    return lock(kv.read(key, 0, Duration.ZERO));
  }

  private LockRequests.Pair lock(LockRequests.ReadResult found) {
    LockRequests.Pair pair = found.of(key);
    if (pair.modifyIndex() != 0 && !pair.flags().equals(FLAGS)) {
      throw new ClientError("Existing key does not match lock use");
    }
    return pair;
  }

  @Override
  public boolean isStillHeld(Duration wait) {
    return read(wait).session().equals(session);
  }

  @Override
  public boolean holdsKey() {
    return kv.readHeld(key, session).of(key).session().equals(session);
  }

  @Override
  public void release() {
    kv.release(key, session, FLAGS);
  }

  @Override
  public boolean cleanUp() {
    LockRequests.Pair pair = readNow();
    if (pair.modifyIndex() == 0) {
      return true;
    }
    return pair.session().isEmpty() && kv.compareAndDelete(key, pair.modifyIndex());
  }
}
