package org.consulkv.client;

/// Background work that continues until you close it or its client.
public interface Subscription extends AutoCloseable {
  /// Stops the work. A callback that is running is interrupted, and awaited for up to the client's
  /// timeout. You may call this repeatedly, and from the callback. Errors go to the client's error
  /// handler.
  @Override
  void close();
}
