package org.consulkv.limits.connections;

import java.net.InetAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;

/// Counts the open connections from each address.
///
/// Threading: thread-safe.
public final class ConnectionsByAddress {
  private final IntSupplier limit;
  private final ConcurrentHashMap<InetAddress, Integer> open = new ConcurrentHashMap<>();

  /// @param limit returns the current limit for each address; 0 or less for no limit
  public ConnectionsByAddress(IntSupplier limit) {
    this.limit = limit;
  }

  /// Counts a new connection, unless the address has reached its limit.
  ///
  /// @return whether it was counted; if so, call [#leave] when it is closed
  public boolean enter(InetAddress client) {
    int max = limit.getAsInt();
    boolean[] admitted = new boolean[1];
    open.compute(
        client,
        (address, count) -> {
          int now = count == null ? 0 : count;
          admitted[0] = max <= 0 || now < max;
          return admitted[0] ? Integer.valueOf(now + 1) : count;
        });
    return admitted[0];
  }

  /// Whether the address uses more than three quarters of its limit.
  public boolean isCrowded(InetAddress client) {
    long max = limit.getAsInt();
    return max > 0 && 4L * open.getOrDefault(client, 0) > 3 * max + 3;
  }

  /// Removes a connection.
  public void leave(InetAddress client) {
    open.computeIfPresent(client, (address, count) -> count == 1 ? null : count - 1);
  }
}
