package org.consulkv.http.listener;

import java.util.ArrayDeque;

/// Pipelined requests of one connection that wait until the requests before them are answered.
///
/// Threading: the connection's event loop.
final class RequestQueue {
  private static final ArrayDeque<ClientExchange> NONE = new ArrayDeque<>(0);

  /// Shared and empty until the first request is pipelined, which most clients never do.
  private ArrayDeque<ClientExchange> waiting = NONE;

  @SuppressWarnings("ReferenceEquality") // the shared instance, not an equal one
  void add(ClientExchange exchange) {
    if (waiting == NONE) {
      waiting = new ArrayDeque<>(4);
    }
    waiting.add(exchange);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  ClientExchange remove() {
    return waiting.remove();
  }

  /// Removes all requests and frees their memory.
  void clear() {
    waiting.forEach(ClientExchange::finish);
    waiting = NONE;
  }

  /// Whether another request may be decoded.
  boolean hasRoom() {
    return waiting.isEmpty()
        || (waiting.size() < HttpLimits.PIPELINED_REQUESTS && bytes() < HttpLimits.PIPELINED_BYTES);
  }

  private long bytes() {
    long bytes = 0;
    for (ClientExchange exchange : waiting) {
      bytes += exchange.memoryBytes();
    }
    return bytes;
  }
}
