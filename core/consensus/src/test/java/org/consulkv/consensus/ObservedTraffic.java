package org.consulkv.consensus;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.peer.RaftPeerFilter;

/// A filter that accepts every server, and lets a test observe the messages that pass it.
///
/// Threading: thread-safe.
final class ObservedTraffic implements RaftPeerFilter {
  private final AtomicInteger received = new AtomicInteger();
  private final Map<Thread, Runnable> beforeRequest = new ConcurrentHashMap<>();
  private volatile Runnable beforeReceive = () -> {};

  /// Number of Raft requests and confirmations of reads. A stable leader receives only the latter.
  int received() {
    return received.get();
  }

  /// Runs the action once, when the calling thread is about to send its next request.
  void beforeNextRequest(Runnable action) {
    beforeRequest.put(Thread.currentThread(), action);
  }

  /// Runs the action before each request is processed, on the thread that processes it.
  void beforeReceive(Runnable action) {
    beforeReceive = action;
  }

  @Override
  public Bytes identity() {
    return Bytes.EMPTY;
  }

  @Override
  public boolean accepts(Bytes other) {
    received.incrementAndGet();
    beforeReceive.run();
    return true;
  }

  @Override
  public boolean mayVote() {
    return true;
  }

  @Override
  public boolean isMember() {
    Runnable action = beforeRequest.remove(Thread.currentThread());
    if (action != null) {
      action.run();
    }
    return true;
  }

  @Override
  public void refusedBy(String serverId) {}
}
