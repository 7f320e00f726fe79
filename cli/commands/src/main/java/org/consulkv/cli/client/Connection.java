package org.consulkv.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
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
import jdk.net.ExtendedSocketOptions;
import org.consulkv.net.Destinations;
import org.consulkv.net.HostNames;
import org.consulkv.net.HostPort;
import org.consulkv.net.HttpProxy;
import org.consulkv.net.ProxyException;
import org.consulkv.net.TunnelHandshake;
import org.consulkv.protocol.http.Response;
import org.jspecify.annotations.Nullable;

/// A connection to the agent.
///
/// A peer can vanish without closing it, as when its machine loses power. A request with a timeout
/// notices that by itself. Any other one starts TCP's keep-alive probes once it has waited for five
/// seconds, which spares short commands the setup. They end the connection after 20 s of silence,
/// or as soon as a machine that has restarted answers one. An agent that is only paused keeps its
/// connections, because its kernel answers. TCP sends no probes while data is unacknowledged, so
/// [#send] has a timeout.
///
/// Threading: confined to one thread, except [#close].
final class Connection extends InputStream implements Response.Source {
  private static final int CONNECT_MILLIS = 30_000;
  private static final int PROBE_SECONDS = 5;
  private static final int PROBES = 3;
  private static final long SEND_SECONDS = 30;

  private final AutoCloseable socket;
  private final InputStream in;
  private final OutputStream out;

  /// The connection below TLS.
  private Connection plain = this;

  /// Null if the current request has no timeout.
  private @Nullable RequestDeadline requestDeadline;

  private boolean probing;

  /// The socket below all layers; null for a Unix socket.
  private @Nullable Socket tcpSocket;

  Connection(AutoCloseable socket, InputStream in, OutputStream out) {
    this.socket = socket;
    this.in = in;
    this.out = out;
  }

  /// @param serverName the name that the certificate must have
  /// @param proxy null for a direct connection
  /// @param timeout for the handshakes and the first request; null for no limit
  static Connection open(
      Client client,
      AgentAddress target,
      String serverName,
      @Nullable HttpProxy proxy,
      @Nullable Duration timeout)
      throws IOException {
    // Loading TLS is slow, and the agent's handshake timeout starts with the connection.
    boolean tlsToProxy = proxy != null && proxy.protocol() == HttpProxy.Protocol.HTTPS;
    TlsSocket tls = target.tls() || tlsToProxy ? client.reuse.tls(client.config) : null;
    Connection plain =
        target.unix()
            ? UnixSocket.open(target.host())
            : of(proxy == null ? connect(target.hostPort()) : connect(proxy));
    if (timeout == null) {
      Connection connection = plain.negotiate(target, serverName, proxy, tls);
      connection.plain = plain;
      connection.startRequest(null);
      return connection;
    }
    var deadline = new RequestDeadline(timeout);
    deadline.start(plain);
    try {
      Connection connection = plain.negotiate(target, serverName, proxy, tls);
      connection.plain = plain;
      connection.requestDeadline = deadline;
      return connection;
    } catch (IOException e) {
      deadline.cancel();
      throw deadline.explain(e);
    }
  }

  /// Starts the timeout of a request, or without one, the wait for the keep-alive probes.
  void startRequest(@Nullable Duration timeout) throws IOException {
    if (tcpSocket != null) {
      tcpSocket.setSoTimeout(timeout == null ? PROBE_SECONDS * 1000 : 0);
    }
    if (timeout != null) {
      requestDeadline = new RequestDeadline(timeout);
      requestDeadline.start(plain);
    }
  }

  /// Ends the timeout of a request, and returns false if that has already closed the connection.
  boolean endRequest() {
    RequestDeadline ended = requestDeadline;
    requestDeadline = null;
    if (ended == null) {
      return true;
    }
    ended.cancel();
    return !ended.hasExpired();
  }

  private static Connection of(Socket socket) throws IOException {
    return new Connection(socket, socket.getInputStream(), socket.getOutputStream());
  }

  @Nullable Socket tcpSocket() {
    return tcpSocket;
  }

  /// Adds the layers that are needed: TLS to the proxy, a tunnel, and TLS to the server.
  private Connection negotiate(
      AgentAddress target, String serverName, @Nullable HttpProxy proxy, @Nullable TlsSocket tls)
      throws IOException {
    if (!(socket instanceof Socket tcp)) {
      return this;
    }
    Socket top = tcp;
    try {
      tcp.setSoTimeout(CONNECT_MILLIS);
      if (proxy != null) {
        if (tls != null && proxy.protocol() == HttpProxy.Protocol.HTTPS) {
          top = tls.open(tcp, proxy.address().host(), proxy.address().port());
        }
        if (!proxy.forwards(target.tls())) {
          openTunnel(top, new TunnelHandshake(proxy, target.hostPort()));
        }
      }
      top = tls != null && target.tls() ? tls.open(top, serverName, target.port()) : top;
      tcp.setSoTimeout(0);
      Connection connection = of(top);
      connection.tcpSocket = tcp;
      return connection;
    } catch (IOException e) {
      tcp.close();
      throw e;
    }
  }

  private static void openTunnel(Socket proxy, TunnelHandshake handshake) throws IOException {
    proxy.getOutputStream().write(handshake.request());
    while (!handshake.isComplete()) {
      int next = proxy.getInputStream().read();
      if (next < 0) {
        throw new ProxyException("EOF");
      }
      proxy.getOutputStream().write(handshake.receive((byte) next));
    }
  }

  private static Socket connect(HttpProxy proxy) throws IOException {
    try {
      return connect(proxy.address());
    } catch (IOException e) {
      String reason = NetError.of(e, AgentAddress.parse(proxy.toString(), false)).text();
      throw new ProxyException(reason, e);
    }
  }

  private static Socket connect(HostPort target) throws IOException {
    IOException failure = null;
    for (InetAddress address : Destinations.resolve(target.host())) {
      Socket socket = new Socket(Proxy.NO_PROXY); // Avoids loading Java's SOCKS client.
      try {
        socket.setTcpNoDelay(true); // TLS writes its last message and the request separately
        socket.connect(new InetSocketAddress(address, target.port()), CONNECT_MILLIS);
        return socket;
      } catch (IOException e) {
        socket.close();
        failure = e;
      }
    }
    throw failure == null ? new IOException("no address") : failure;
  }

  /// Starts the keep-alive probes, and limits the time of each read. Has no effect on a request
  /// with a timeout, or on a Unix socket, whose peer cannot vanish unnoticed.
  ///
  /// @param timeout zero for no limit
  @Override
  public void setReadTimeout(Duration timeout) throws IOException {
    if (requestDeadline == null && plain.socket instanceof Socket tcp) {
      tcp.setKeepAlive(true);
      if (tcp.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
        tcp.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, PROBE_SECONDS);
        tcp.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);
        tcp.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, PROBE_SECONDS);
      }
      tcp.setSoTimeout((int) timeout.toMillis());
      probing = true;
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    try {
      return in.read(into, offset, length);
    } catch (IOException e) {
      if (probing || !(e instanceof SocketTimeoutException)) {
        throw explain(e);
      }
      setReadTimeout(Duration.ZERO);
      return in.read(into, offset, length);
    }
  }

  /// Writes a part of a long body.
  ///
  /// @return false if the peer has closed the connection
  /// @throws IOException if the peer does not accept it in time
  boolean send(byte[] part, int length) throws IOException {
    var deadline = new RequestDeadline(Duration.ofSeconds(SEND_SECONDS));
    if (requestDeadline == null) {
      deadline.start(plain);
    }
    try {
      out.write(part, 0, length);
      return true;
    } catch (IOException e) {
      if (deadline.hasExpired()) {
        throw deadline.explain(e);
      }
      return false;
    } finally {
      deadline.cancel();
    }
  }

  void write(byte[] bytes) throws IOException {
    try {
      out.write(bytes);
    } catch (IOException e) {
      throw explain(e);
    }
  }

  private IOException explain(IOException error) {
    return requestDeadline == null ? error : requestDeadline.explain(error);
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (Exception e) {
      // The response has been read or is no longer needed.
    }
    if (requestDeadline != null) {
      requestDeadline.cancel();
    }
  }

  /// Connections over TLS. Nothing of TLS is loaded before the first one.
  static final class TlsSocket {
    private final ClientConfig config;
    private final SSLSocketFactory factory;

    TlsSocket(ClientConfig config) throws IOException {
      this.config = config;
      try {
        factory = TlsContext.of(config).getSocketFactory();
      } catch (GeneralSecurityException | IOException e) {
        throw NetError.ofTls(e.getMessage(), e);
      }
    }

    Socket open(Socket plain, String name, int port) throws IOException {
      try {
        var socket = (SSLSocket) factory.createSocket(plain, name, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setCipherSuites(TlsContext.fastestFirst(parameters.getCipherSuites()));
        parameters.setServerNames(HostNames.indication(name));
        if (config.tlsVerify()) {
          parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
      } catch (IOException e) {
        String reason =
            e.getCause() instanceof CertificateException refusal
                ? "failed to verify certificate: " + refusal.getMessage()
                : e.getMessage();
        throw NetError.ofTls(reason, e);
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
