package org.consulkv.limits.connections;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Limits the open connections of a listener. When the limit is reached and a client connects, the
/// least recently used connection is closed, among the addresses that have at least the average
/// number of connections. A client that opens very many connections therefore loses its own.
///
/// Threading: thread-safe.
public final class ConnectionSlots {
  private final int limit;
  private final LinkedHashSet<Slot> leastRecentlyUsedFirst = new LinkedHashSet<>();
  private final Map<InetAddress, Integer> perAddress = new HashMap<>();

  public ConnectionSlots(int limit) {
    this.limit = limit;
  }

  /// Registers a new connection.
  ///
  /// @param close closes the connection; called at most once, on the thread that opens another one
  public Slot open(InetAddress client, Runnable close) {
    Slot slot = new Slot(client, close);
    Slot evicted;
    synchronized (this) {
      evicted = leastRecentlyUsedFirst.size() < limit ? null : findEvictable();
      if (evicted != null) {
        remove(evicted);
      }
      leastRecentlyUsedFirst.add(slot);
      perAddress.merge(client, 1, Integer::sum);
    }
    if (evicted != null) {
      evicted.close.run();
    }
    return slot;
  }

  private @Nullable Slot findEvictable() {
    for (Slot slot : leastRecentlyUsedFirst) {
      long connections = perAddress.getOrDefault(slot.client, 0);
      if (connections * perAddress.size() >= leastRecentlyUsedFirst.size()) {
        return slot;
      }
    }
    return null;
  }

  private void remove(Slot slot) {
    if (leastRecentlyUsedFirst.remove(slot)) {
      perAddress.computeIfPresent(slot.client, (_, count) -> count == 1 ? null : count - 1);
    }
  }

  /// Number of open connections.
  public synchronized int size() {
    return leastRecentlyUsedFirst.size();
  }

  /// An open connection.
  public final class Slot {
    private final InetAddress client;
    private final Runnable close;

    private Slot(InetAddress client, Runnable close) {
      this.client = client;
      this.close = close;
    }

    /// Marks the connection as recently used.
    public void use() {
      synchronized (ConnectionSlots.this) {
        if (leastRecentlyUsedFirst.remove(this)) {
          leastRecentlyUsedFirst.add(this);
        }
      }
    }

    /// Removes the connection after it was closed.
    public void leave() {
      synchronized (ConnectionSlots.this) {
        remove(this);
      }
    }
  }
}
