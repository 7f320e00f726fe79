package org.consulkv.client;

/// Background work that continues until you close it or its client.
public interface Subscription extends AutoCloseable {
  /// Stops the work. A callback that is running is interrupted, and this blocks until it returns,
  /// for up to the client's timeout. An election also releases its lock in that time, or afterwards
  /// in the background.
  ///
  /// It does not throw, also in an outage: errors go to the error handler. You may call it
  /// repeatedly, and from the callback.
  @Override
  void close();
}
