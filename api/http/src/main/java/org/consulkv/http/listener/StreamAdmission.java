package org.consulkv.http.listener;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;
import org.consulkv.ports.ConnectionsByAddress;
import org.consulkv.ports.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Decides whether an HTTP/2 connection may have another stream (ADR 0482). One stream is covered
/// by the connection. Each further one counts in the [StreamBudget] if its caller has permissions
/// and there is room, and otherwise as a connection of its address, as with HTTP/1.
///
/// Threading: the connection's event loop.
final class StreamAdmission {
  /// The objects of a stream and of a blocking query, and the unsent bytes that are not counted.
  private static final int STREAM_BYTES = 3 * 1024;

  /// The memory of a parsed query for each character of its target.
  private static final int TARGET_FACTOR = 16;

  private final @Nullable InetAddress client;
  private final ConnectionsByAddress clients;
  private final BooleanSupplier limitsClients;
  private final StreamBudget budget;
  private boolean connectionIsUsed;

  /// @param limitsClients whether `clients` has a limit
  StreamAdmission(
      Channel socket,
      ConnectionsByAddress clients,
      BooleanSupplier limitsClients,
      StreamBudget budget) {
    client = socket.remoteAddress() instanceof InetSocketAddress it ? it.getAddress() : null;
    this.clients = clients;
    this.limitsClients = limitsClients;
    this.budget = budget;
  }

  /// Counts a stream.
  ///
  /// @param hasBody whether a body follows the head
  /// @return ends the counting; null if the stream must be refused
  @Nullable Runnable admit(ClientExchange exchange, String target, boolean hasBody) {
    if (!connectionIsUsed) {
      connectionIsUsed = true;
      return () -> connectionIsUsed = false;
    }
    InetAddress limited = limitsClients.getAsBoolean() ? client : null;
    long bytes =
        STREAM_BYTES
            + (long) TARGET_FACTOR * target.length()
            + exchange.memoryBytes()
            + (hasBody ? uncountedBodyBytes(exchange) : 0);
    if ((limited == null || exchange.handler().hasAnyPermission()) && budget.tryAcquire(bytes)) {
      return () -> budget.release(bytes);
    }
    return limited != null && clients.enter(limited) ? () -> clients.leave(limited) : null;
  }

  /// The part of a body that the [MemoryBudget] does not count: a short body, or the buffer and the
  /// window of a streamed one.
  private static long uncountedBodyBytes(ClientExchange exchange) {
    return exchange.streamedBody() == null
        ? MemoryBudget.SMALL_BYTES
        : 2L * HttpLimits.STREAMED_BYTES;
  }
}
