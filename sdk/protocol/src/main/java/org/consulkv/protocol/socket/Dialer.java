package org.consulkv.protocol.socket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consulkv.net.Destinations;
import org.consulkv.net.HostPort;
import org.consulkv.net.HttpProxy;
import org.consulkv.net.ProxyException;
import org.consulkv.net.TunnelHandshake;
import org.jspecify.annotations.Nullable;

/// Opens connections: to a Unix socket, or over TCP with the layers that a [Route] needs.
///
/// A plain `Socket` loads fewer classes than a channel, so commands use that. Only a channel lets
/// an interrupt end the wait of a platform thread, and shows without waiting whether the peer has
/// closed it; [ConnectionPool] needs both.
///
/// Threading: thread-safe.
public class Dialer {
  private static final int CONNECT_MILLIS = 30_000;

  /// @param tls null unless the route needs it
  /// @param timeout for the handshakes and the first request; null for no limit
  public final Connection open(Route route, @Nullable TlsLayer tls, @Nullable Duration timeout)
      throws IOException {
    return open(route, tls, timeout, new Cancellation());
  }

  final Connection open(
      Route route, @Nullable TlsLayer tls, @Nullable Duration timeout, Cancellation cancellation)
      throws IOException {
    long startNanos = System.nanoTime();
    Connection connection =
        route.target().unix()
            ? UnixSocket.open(route, timeout, cancellation)
            : connect(route, timeout, cancellation);
    try {
      connection.startRequest(timeout, startNanos);
      Socket tcp = connection.tcpSocket();
      if (tcp != null) {
        tcp.setSoTimeout(CONNECT_MILLIS);
        connection.useLayer(negotiate(tcp, route, tls));
        tcp.setSoTimeout(0);
      }
      return connection;
    } catch (IOException e) {
      connection.abort();
      throw connection.explain(e);
    }
  }

  Socket newSocket() throws IOException {
    return new Socket(Proxy.NO_PROXY); // Avoids loading Java's SOCKS client.
  }

  List<InetAddress> resolve(String host, long limitMillis) throws IOException {
    return Destinations.resolve(host);
  }

  private Connection connect(Route route, @Nullable Duration timeout, Cancellation cancellation)
      throws IOException {
    try {
      return connect(route, route.firstHop(), timeout, cancellation);
    } catch (IOException e) {
      HttpProxy proxy = route.proxy();
      if (proxy == null) {
        throw e;
      }
      throw new ProxyException(
          NetError.of(e, AgentAddress.parse(proxy.toString(), false)).text(), e);
    }
  }

  /// Gives each address of the host an equal share of the time that is left.
  private Connection connect(
      Route route, HostPort to, @Nullable Duration timeout, Cancellation cancellation)
      throws IOException {
    long startNanos = System.nanoTime();
    long limitMillis = timeout == null ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.convert(timeout);
    List<InetAddress> addresses = resolve(to.host(), limitMillis);
    for (int i = 0; ; i++) {
      long leftMillis = limitMillis - (System.nanoTime() - startNanos) / 1_000_000;
      Socket socket = newSocket();
      var connection = new Connection(route, socket, socket.getChannel());
      cancellation.onCancel(connection);
      try {
        socket.setTcpNoDelay(true); // TLS writes its last message and the request separately
        socket.connect(
            new InetSocketAddress(addresses.get(i), to.port()),
            Math.clamp(leftMillis / (addresses.size() - i), 1, CONNECT_MILLIS));
        return connection;
      } catch (IOException e) {
        connection.abort();
        if (i == addresses.size() - 1) {
          throw e;
        }
      }
    }
  }

  /// Adds the layers that are needed: TLS to the proxy, a tunnel, and TLS to the server.
  private static Socket negotiate(Socket tcp, Route route, @Nullable TlsLayer tls)
      throws IOException {
    AgentAddress target = route.target();
    HttpProxy proxy = route.proxy();
    Socket top = tcp;
    if (proxy != null) {
      if (tls != null && proxy.protocol() == HttpProxy.Protocol.HTTPS) {
        top = tls.open(tcp, proxy.address().host(), proxy.address().port());
      }
      if (route.forwarder() == null) {
        openTunnel(top, new TunnelHandshake(proxy, target.hostPort()));
      }
    }
    return tls != null && target.tls() ? tls.open(top, route.serverName(), target.port()) : top;
  }

  private static void openTunnel(Socket proxy, TunnelHandshake handshake) throws IOException {
    proxy.getOutputStream().write(handshake.request());
    while (!handshake.isComplete()) {
      int next = proxy.getInputStream().read();
      if (next < 0) {
        throw new ProxyException("EOF");
      }
      byte[] reply = handshake.receive((byte) next);
      if (reply.length > 0) {
        proxy.getOutputStream().write(reply);
      }
    }
  }

  /// A class of its own, so that other commands do not load the channels.
  private static final class UnixSocket {
    static Connection open(Route route, @Nullable Duration timeout, Cancellation cancellation)
        throws IOException {
      SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
      var connection = new Connection(route, null, channel);
      cancellation.onCancel(connection);
      try {
        connection.startRequest(timeout, System.nanoTime()); // a full backlog blocks
        channel.connect(UnixDomainSocketAddress.of(route.target().host()));
      } catch (IOException e) {
        connection.abort();
        throw connection.explain(e);
      }
      connection.useStreams(Channels.newInputStream(channel), Channels.newOutputStream(channel));
      return connection;
    }
  }
}
