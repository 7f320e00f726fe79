package org.consulkv.server.format.filter;

/// An invalid filter. The message is returned to the client.
final class FilterException extends RuntimeException {
  FilterException(String message) {
    super(message);
  }
}
