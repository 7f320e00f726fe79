package org.consulkv.http.listener;

import java.io.OutputStream;

/// An open-ended response that loses nothing: its producer waits while the client reads slowly.
///
/// Threading: confined to the connection's event loop.
public interface PacedResponse {
  /// Sends the content, which must not be empty and must not change any more.
  default void write(byte[] content) {
    byte[] empty = {};
    write(empty, content, empty);
  }

  /// Sends content that clients may share between a short prefix and suffix.
  void write(byte[] prefix, byte[] content, byte[] suffix);

  /// Returns a stream for long contents, to be used on a thread that may block. Nothing else may be
  /// written until it was flushed.
  OutputStream blockingOutput();

  /// Whether the client keeps up with what was written.
  boolean isWritable();

  /// Runs the action when more may be written, which may be at once. Closes the connection instead
  /// if that takes longer than [HttpLimits#STALLED_CLIENT].
  void whenWritable(Runnable action);

  /// Completes the response.
  void end();

  /// Closes the connection or the stream of HTTP/2, so that the client notices that the response is
  /// incomplete.
  void abort();
}
