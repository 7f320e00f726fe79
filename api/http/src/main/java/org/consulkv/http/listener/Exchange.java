package org.consulkv.http.listener;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// One request and its response. The request comes from a client of this agent or was forwarded by
/// another agent.
///
/// Threading: the request's event loop, except [#send], [#stream] and the reader of [#bodyStream].
public interface Exchange {
  /// Replaces the status of a request whose connection was closed before its response.
  int CANCELLED = 0;

  /// Replaces the status of a request that was returned to the agent that forwarded it.
  int RETRIED = -1;

  RequestTrace trace();

  /// The address of the client that sent the request.
  SocketAddress client();

  /// The load balancer that has named the [#client] with the PROXY protocol; null if none has.
  default @Nullable InetAddress balancer() {
    return null;
  }

  /// The address on which this agent has accepted the client's connection; null if it has none.
  default @Nullable SocketAddress accepted() {
    return null;
  }

  /// The IP address of the [#client]; its name is empty on a Unix socket.
  default CallerId address() {
    return CallerId.ofAddress(
        client() instanceof InetSocketAddress socket ? AddressFormat.ip(socket.getAddress()) : "");
  }

  /// The agent that forwarded the request. Unlike [#client], this server has verified it.
  default RpcPeer peer() {
    return RpcPeer.SELF;
  }

  /// Whether the client's address is close to its limit of connections.
  default boolean isShortOfConnections() {
    return false;
  }

  /// Whether the client has closed or half-closed the connection, or has reset the stream, as far
  /// as the event loop has read. For a forwarded request, as far as its sender has reported.
  default boolean hasClientLeft() {
    return false;
  }

  /// Whether this is the first request of an HTTP/1 connection, which may have waited to be
  /// accepted.
  default boolean isFirstOfConnection() {
    return false;
  }

  /// Whether the client has left after it had to wait. One that closes its half of the connection
  /// as soon as it has sent the request may still read the response, or not care for it. Any
  /// thread.
  ///
  /// @param handledNanos the time since this agent has read the request
  default boolean hasClientGivenUp(long handledNanos) {
    return hasClientLeft()
        && Math.max(handledNanos, sinceArrival().toNanos())
            >= HttpLimits.SHORTEST_TIMEOUT.toNanos();
  }

  /// Runs an action when [#hasClientLeft] becomes true before the response, or now if it is. The
  /// request continues, and keeps its body. The action may run on any thread. If there are several,
  /// only the last one is certain to run.
  default void onClientLeft(Runnable action) {}

  /// The least time since the request arrived at this machine; zero if that is unknown.
  default Duration sinceArrival() {
    return Duration.ZERO;
  }

  /// The event loop that handles this request.
  EventLoop loop();

  ByteBufAllocator allocator();

  /// Whether this agent compresses the response. Thread-safe.
  default boolean acceptsGzip() {
    return false;
  }

  /// The body; empty if it was longer than the handler's limit, and possibly when the connection
  /// closes. Compare its length with [#bodyLength] before using it.
  byte[] body();

  /// Length of the whole body, declared or counted.
  long bodyLength();

  /// Counts the memory that parsing the body needs towards the budget for input, until the request
  /// is answered. Replaces an earlier reservation.
  ///
  /// @return false if the budget has no room
  boolean reserve(CallerId caller, long bytes);

  /// The body as a stream, if [RequestHandler#streamsBody] returned true. Reading blocks.
  InputStream bodyStream();

  /// Sends the response. Any thread.
  void send(Response reply);

  /// Begins a response that continues until [ResponseStream#end]. Any thread.
  ResponseStream stream(Response reply);

  /// Begins a response that continues until [PacedResponse#end]. Only for clients of this agent.
  default PacedResponse streamPaced(Response reply) {
    throw new IllegalStateException("the request has no connection of its own");
  }

  /// Registers a response that is sent later. It is notified if the client disconnects, or has
  /// already done so, and if the listener stops. This frees the body, unless it [is
  /// needed][PendingResponse#needsBody].
  void setPending(PendingResponse answer);

  /// How long the sender waits for the response; zero if it does not say.
  default Duration timeLeft() {
    return Duration.ZERO;
  }

  /// How long a write had been on its way when another agent sent it here.
  default Duration age() {
    return Duration.ZERO;
  }

  /// The attempt of a retryable write that another agent has sent; null if there is none.
  default @Nullable WriteAttempt attempt() {
    return null;
  }

  /// Whether another agent has forwarded the request.
  default boolean isForwarded() {
    return false;
  }

  /// Ends a forwarded request without a response, so that its sender decides what follows.
  ///
  /// @param failure a missing leader, an unknown outcome, a refused attempt, or whatever has ended
  ///   an inquiry
  default void returnToSender(Throwable failure) {
    throw new IllegalStateException("the request is from a client", failure);
  }

  /// Whether the request was forwarded in one message, which cannot take a long response.
  default boolean needsShortResponse() {
    return false;
  }

  /// Ends a request that [#needsShortResponse], so that its sender repeats it as a stream.
  default void returnForStreaming() {
    throw new IllegalStateException("the response may have any length");
  }
}
