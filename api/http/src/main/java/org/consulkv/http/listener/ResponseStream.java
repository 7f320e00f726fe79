package org.consulkv.http.listener;

/// A response that is sent while it is produced.
///
/// Threading: thread-safe; bytes are sent in the order of the calls.
public interface ResponseStream {
  /// Sends the bytes.
  ///
  /// @return false if they were dropped, because the client reads too slowly or has disconnected
  boolean offer(byte[] bytes);

  /// Completes the response. Further calls have no effect.
  void end();
}
