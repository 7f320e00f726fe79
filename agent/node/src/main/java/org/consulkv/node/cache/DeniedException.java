package org.consulkv.node.cache;

/// The server denied the request, so the cache must not return earlier answers to it any more.
public class DeniedException extends RuntimeException {
  protected DeniedException(String message) {
    super(message, null, false, false);
  }
}
