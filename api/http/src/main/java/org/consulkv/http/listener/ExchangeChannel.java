package org.consulkv.http.listener;

import io.netty.channel.Channel;
import org.consulkv.limits.memory.MemoryBudget;

/// Carries a [ClientExchange]: a connection of HTTP/1, or a stream of HTTP/2. It only frames bytes;
/// the rules for bodies and responses are in the exchange.
///
/// Threading: the channel's event loop.
interface ExchangeChannel {
  /// Takes the bytes of a streamed body. Closing it aborts the exchange.
  Channel channel();

  /// The connection to the client, which may carry other exchanges, too.
  Channel socket();

  HttpListener listener();

  /// Whether the pieces of a streamed body need the chunked transfer coding.
  boolean usesChunks();

  /// Counts a request that uses much memory. The budget can close [#channel].
  MemoryBudget.Transfer beginTransfer();

  /// Pauses or resumes the request's body after its room has changed.
  void updateReading();

  /// Whether the client is still there, and the exchange has not ended.
  boolean awaitsResponse(ClientExchange exchange);

  /// As [Exchange#isFirstOfConnection], for the request that is being answered.
  default boolean isNew() {
    return false;
  }

  /// As [Exchange#hasClientLeft].
  default boolean hasClientLeft() {
    return !channel().isActive();
  }

  /// Sends a response whose body is in memory, and ends the exchange.
  void respond(ClientExchange exchange, Response reply);

  /// Sends the head of a response whose body follows through [#channel].
  void beginStream(ClientExchange exchange, Response reply);

  /// Ends the exchange after the last byte of a streamed body was written.
  void streamEnded(ClientExchange exchange);
}
