package org.consulkv.http.listener;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.connections.ConnectionsByAddress;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Decides whether an HTTP/2 connection may have another stream. One stream is covered by the
/// connection. Each further one counts for its caller in an [Account] if that has permissions and
/// there is room, and otherwise as a connection of its address, as with HTTP/1. While a server is
/// asked for the permissions, it counts in both, or waits if its address has no room.
///
/// Threading: the connection's event loop.
final class StreamAdmission {
  /// The objects of a stream and of a blocking query, and the unsent bytes that are not counted.
  private static final int STREAM_BYTES = 3 * 1024;

  /// The memory of a parsed query for each character of its target.
  private static final int TARGET_FACTOR = 16;

  private final @Nullable InetAddress client;
  private final CallerId address;
  private final ConnectionsByAddress clients;
  private final BooleanSupplier limitsClients;
  private final Account budget;
  private boolean connectionIsUsed;

  /// @param limitsClients whether `clients` has a limit
  StreamAdmission(
      Channel socket, ConnectionsByAddress clients, BooleanSupplier limitsClients, Account budget) {
    client = ClientAddress.of(socket) instanceof InetSocketAddress it ? it.getAddress() : null;
    address = CallerId.ofAddress(client == null ? "" : client.getHostAddress());
    this.clients = clients;
    this.limitsClients = limitsClients;
    this.budget = budget;
  }

  /// Counts a stream.
  ///
  /// @param hasBody whether a body follows the head
  /// @param decided called on the event loop when the wait of the ticket is over
  Ticket admit(ClientExchange exchange, String target, boolean hasBody, Runnable decided) {
    var ticket = new Ticket(exchange);
    if (!connectionIsUsed) {
      connectionIsUsed = true;
      ticket.release = () -> connectionIsUsed = false;
      return ticket;
    }
    long bytes =
        STREAM_BYTES
            + (long) TARGET_FACTOR * target.length()
            + exchange.memoryBytes()
            + (hasBody ? uncountedBodyBytes(exchange) : 0);
    if (client == null || !limitsClients.getAsBoolean()) {
      ticket.count(true, bytes);
    } else if (budget.tryReserve(
        address, bytes)) { // limits the calls to servers, which outlive a reset
      CompletableFuture<Boolean> permitted =
          exchange
              .handler()
              .hasAnyPermission()
              .whenComplete((_, _) -> budget.release(address, bytes));
      ticket.pending = !permitted.isDone();
      ticket.count(!ticket.pending && permitted.join(), bytes);
      if (ticket.pending) {
        var _ = permitted.thenAcceptAsync(it -> ticket.decide(it, bytes, decided), exchange.loop());
      }
    } else {
      ticket.count(false, bytes);
    }
    return ticket;
  }

  /// The place of one stream in the limits.
  final class Ticket {
    private final ClientExchange exchange;

    /// Ends the counting; null while the stream is not counted.
    private @Nullable Runnable release;

    /// Whether the caller's permissions are being looked up for a stream that is still open.
    private boolean pending;

    private Ticket(ClientExchange exchange) {
      this.exchange = exchange;
    }

    /// Whether the request must wait, because it is neither admitted nor refused yet.
    boolean waits() {
      return release == null && pending;
    }

    boolean isRefused() {
      return release == null && !pending;
    }

    void end() {
      pending = false;
      countAs(null);
    }

    private void decide(boolean permitted, long bytes, Runnable decided) {
      if (pending) {
        boolean waited = waits();
        pending = false;
        count(permitted, bytes);
        if (waited) {
          decided.run();
        }
      }
    }

    private void count(boolean mayUseBudget, long bytes) {
      InetAddress limited = limitsClients.getAsBoolean() ? client : null;
      CallerId caller = mayUseBudget ? exchange.handler().callerId(address) : address;
      if (mayUseBudget && budget.tryReserve(caller, bytes)) {
        countAs(() -> budget.release(caller, bytes));
      } else if (release == null && limited != null && clients.enter(limited)) {
        countAs(() -> clients.leave(limited));
      }
    }

    private void countAs(@Nullable Runnable newRelease) {
      if (release != null) {
        release.run();
      }
      release = newRelease;
    }
  }

  /// The part of a body that the [MemoryBudget] does not count: a short body, or the buffer and the
  /// window of a streamed one.
  private static long uncountedBodyBytes(ClientExchange exchange) {
    return exchange.streamedBody() == null
        ? MemoryBudget.SMALL_BYTES
        : 2L * HttpLimits.STREAMED_BYTES;
  }
}
