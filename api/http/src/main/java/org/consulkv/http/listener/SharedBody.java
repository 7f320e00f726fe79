package org.consulkv.http.listener;

import org.jspecify.annotations.Nullable;

/// The body of several responses, compressed only once. Its bytes must not change.
///
/// Threading: thread-safe; two threads that need the compressed body at the same time may both
/// compress it.
public final class SharedBody {
  private final byte[] plain;
  private volatile byte @Nullable [] gzip;

  public SharedBody(byte[] plain) {
    this.plain = plain;
  }

  public int length() {
    return plain.length;
  }

  public byte[] plain() {
    return plain;
  }

  byte[] gzip() {
    byte[] compressed = gzip;
    if (compressed == null) {
      compressed = Gzip.compress(plain);
      gzip = compressed;
    }
    return compressed;
  }
}
