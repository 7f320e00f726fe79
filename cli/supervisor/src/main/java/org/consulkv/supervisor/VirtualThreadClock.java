package org.consulkv.supervisor;

import org.consulkv.protocol.http.SystemClock;

/// Starts virtual threads, because only those can be interrupted during a request.
final class VirtualThreadClock extends SystemClock {
  @Override
  public Thread start(String name, Runnable task) {
    return Thread.ofVirtual().name(name).start(task);
  }
}
