package org.consulkv.interop.takeover;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.net.AddressFormat;
import org.consulkv.rpc.RpcTls;

/// A server of HashiCorp Consul that gossip reports as alive, and the result of contacting it.
///
/// @param address of its server port
/// @param running false only if its machine refuses connections to that port. Gossip needs several
///   seconds to notice that a process has stopped.
/// @param reachable whether it has accepted a connection
/// @param tlsError why a call with this server's certificate and authorities failed; empty if it
///   succeeded or was not tried
public record ConsulServer(
    String node, String address, boolean running, boolean reachable, String tlsError) {
  private static final int TIMEOUT_MILLIS = 2000;
  private static final int TLS = 3;

  /// The first byte for plain calls, then the header and the body of a call in MessagePack.
  private static final byte[] PING =
      "\0\u0082\u00a3Seq\1\u00adServiceMethod\u00abStatus.Ping\u0080"
          .getBytes(StandardCharsets.ISO_8859_1);

  /// Blocks for a few seconds at most.
  static ConsulServer probe(
      String node, SourceAddress source, InetSocketAddress address, Optional<RpcTls> tls) {
    String text = AddressFormat.hostPort(address);
    boolean connected = false;
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      InetSocketAddress local = source.toward(address);
      if (local != null) {
        socket.bind(local);
      }
      socket.connect(address, TIMEOUT_MILLIS);
      connected = true;
      socket.setSoTimeout(TIMEOUT_MILLIS);
      if (tls.isPresent()) {
        ping(socket, tls.get());
      }
      return new ConsulServer(node, text, true, true, "");
    } catch (ConnectException _) {
      return new ConsulServer(node, text, false, false, "");
    } catch (IOException e) {
      return new ConsulServer(node, text, true, connected, connected ? e.toString() : "");
    }
  }

  /// With TLS 1.3, only the answer shows that the other side has accepted the certificate.
  private static void ping(Socket socket, RpcTls tls) throws IOException {
    socket.getOutputStream().write(TLS);
    String host = socket.getInetAddress().getHostAddress();
    try (Socket secure =
        tls.context().getSocketFactory().createSocket(socket, host, socket.getPort(), true)) {
      secure.getOutputStream().write(PING);
      if (secure.getInputStream().read() < 0) {
        throw new IOException("it closed the connection");
      }
    }
  }
}
