package org.consulkv.http.listener;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// The address of the client of a connection or stream. Use it instead of [Channel#remoteAddress],
/// which is that of the load balancer after a [ProxyHeader].
public final class ClientAddress {
  private static final AttributeKey<InetSocketAddress> PROXIED =
      AttributeKey.valueOf(ClientAddress.class, "proxied");

  private ClientAddress() {}

  public static SocketAddress of(Channel channel) {
    InetSocketAddress proxied = proxied(channel);
    return proxied == null ? channel.remoteAddress() : proxied;
  }

  /// Returns the load balancer that has named the client; null if none has.
  static @Nullable InetAddress balancerOf(Channel channel) {
    return proxied(channel) != null && channel.remoteAddress() instanceof InetSocketAddress peer
        ? peer.getAddress()
        : null;
  }

  static void set(Channel connection, InetSocketAddress client) {
    connection.attr(PROXIED).set(client);
  }

  private static @Nullable InetSocketAddress proxied(Channel channel) {
    Channel connection = channel instanceof Http2StreamChannel ? channel.parent() : channel;
    return connection.hasAttr(PROXIED) ? connection.attr(PROXIED).get() : null;
  }
}
