package org.consulkv.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.consulkv.base.http.HttpProxy;
import org.consulkv.base.text.HostPort;
import org.consulkv.base.tls.HostNames;
import org.jspecify.annotations.Nullable;

/// A connection to the agent.
///
/// Threading: confined to one thread, except [#close].
final class Connection {
  private static final int CONNECT_MILLIS = 30_000;

  private final AutoCloseable socket;
  private final InputStream in;
  private final OutputStream out;

  Connection(AutoCloseable socket, InputStream in, OutputStream out) {
    this.socket = socket;
    this.in = in;
    this.out = out;
  }

  /// @param serverName the name that the certificate must have
  /// @param proxy null for a direct connection; with TLS, it is asked for a tunnel
  /// @param timeout how long the connection may stay open; null for no limit
  static Connection open(
      ClientConfig config,
      AgentAddress target,
      String serverName,
      @Nullable HttpProxy proxy,
      @Nullable Duration timeout)
      throws IOException {
    // Loading TLS is slow, and the agent's handshake timeout starts with the connection.
    TlsSocket tls = target.tls() ? new TlsSocket(config, target, serverName, proxy) : null;
    Connection plain =
        target.unix()
            ? UnixSocket.open(target.host())
            : of(proxy == null ? connect(target.hostPort()) : connect(proxy));
    if (timeout == null) {
      return plain.withTlsIfNeeded(tls);
    }
    var deadline = new RequestDeadline(timeout);
    deadline.start(plain);
    try {
      return deadline.wrap(plain.withTlsIfNeeded(tls));
    } catch (IOException e) {
      deadline.cancel();
      throw deadline.explain(e);
    }
  }

  private static Connection of(Socket socket) throws IOException {
    return new Connection(socket, socket.getInputStream(), socket.getOutputStream());
  }

  private Connection withTlsIfNeeded(@Nullable TlsSocket tls) throws IOException {
    return tls != null && socket instanceof Socket tcp ? tls.open(tcp) : this;
  }

  private static Socket connect(HttpProxy proxy) throws IOException {
    try {
      return connect(proxy.address());
    } catch (IOException e) {
      String reason = NetError.describe(e, AgentAddress.parse(proxy.toString(), false));
      throw new IOException("proxyconnect tcp: " + reason, e);
    }
  }

  private static Socket connect(HostPort target) throws IOException {
    IOException failure = null;
    for (InetAddress address : InetAddress.getAllByName(target.host())) {
      Socket socket = new Socket(Proxy.NO_PROXY); // Avoids loading Java's SOCKS client.
      try {
        socket.connect(new InetSocketAddress(address, target.port()), CONNECT_MILLIS);
        return socket;
      } catch (IOException e) {
        socket.close();
        failure = e;
      }
    }
    throw failure == null ? new IOException("no address") : failure;
  }

  /// Has no effect on a Unix socket, whose peer cannot vanish unnoticed.
  void setReadTimeout(Duration timeout) throws IOException {
    if (socket instanceof Socket tcp) {
      tcp.setSoTimeout((int) timeout.toMillis());
    }
  }

  InputStream in() {
    return in;
  }

  OutputStream out() {
    return out;
  }

  void close() {
    try {
      socket.close();
    } catch (Exception e) {
      // The response has been read or is no longer needed.
    }
  }

  /// Connections over TLS. Nothing of TLS is loaded before the first one.
  static final class TlsSocket {
    private final ClientConfig config;
    private final AgentAddress target;
    private final String name;
    private final @Nullable HttpProxy proxy;
    private final SSLSocketFactory factory;

    TlsSocket(ClientConfig config, AgentAddress target, String name, @Nullable HttpProxy proxy)
        throws IOException {
      this.name = name;
      this.proxy = proxy;
      this.config = config;
      this.target = target;
      try {
        factory = TlsContext.of(config).getSocketFactory();
      } catch (GeneralSecurityException | IOException e) {
        throw new IOException("tls: " + e.getMessage(), e);
      }
    }

    Connection open(Socket plain) throws IOException {
      if (proxy != null) {
        openTunnel(plain, proxy);
      }
      try {
        var socket = (SSLSocket) factory.createSocket(plain, name, target.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(HostNames.indication(name));
        if (config.tlsVerify()) {
          parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return of(socket);
      } catch (IOException e) {
        plain.close();
        String reason =
            e.getCause() instanceof CertificateException refusal
                ? "failed to verify certificate: " + refusal.getMessage()
                : e.getMessage();
        throw new IOException("tls: " + reason, e);
      }
    }

    private void openTunnel(Socket plain, HttpProxy via) throws IOException {
      try {
        plain.setSoTimeout(CONNECT_MILLIS);
        plain.getOutputStream().write(via.connectRequest(target.hostPort()));
        StringBuilder response = new StringBuilder();
        while (!HttpProxy.isConnected(response)) {
          int next = plain.getInputStream().read();
          if (next < 0) {
            throw new IOException("proxyconnect: EOF");
          }
          response.append((char) next);
        }
        plain.setSoTimeout(0);
      } catch (IOException e) {
        plain.close();
        throw e;
      }
    }
  }

  /// Connections through a unix socket.
  static final class UnixSocket {
    private UnixSocket() {}

    static Connection open(String path) throws IOException {
      SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
      try {
        channel.connect(UnixDomainSocketAddress.of(path));
      } catch (IOException e) {
        channel.close();
        throw e;
      }
      return new Connection(
          channel, Channels.newInputStream(channel), Channels.newOutputStream(channel));
    }
  }
}
