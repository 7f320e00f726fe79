package org.consulkv.http.listener;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import java.net.SocketAddress;

/// Selects the handler of each request.
public interface RequestHandlers {
  /// Returns the handler of a request. Called on the connection's event loop: must not block.
  ///
  /// @param head its strings contain one byte of the request in each character (ISO 8859-1)
  RequestHandler open(HttpRequest head, SocketAddress client);

  /// Like the other method, for handlers that also depend on the listener of the connection.
  default RequestHandler openOn(Channel channel, HttpRequest head) {
    return open(head, ClientAddress.of(channel));
  }

  /// Called if a client has given up while it waited for this agent to start its TLS handshake. It
  /// stands for a request that was never read. Called on an event loop: must not block.
  default void handshakeTimedOut() {}

  /// Called at least once after each request, also after one that no handler has seen.
  ///
  /// @param status of the response, or [Exchange#CANCELLED]
  default void finished(Exchange exchange, String method, String target, int status) {}
}
