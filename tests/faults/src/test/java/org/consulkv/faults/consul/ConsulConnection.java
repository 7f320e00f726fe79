package org.consulkv.faults.consul;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgScanner;
import org.consulkv.faults.node.Credentials;
import tools.jackson.databind.JsonNode;

/// A connection to the server port in Consul's protocol.
///
/// Threading: one thread may send while another reads; any thread may close it.
public final class ConsulConnection implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final SocketFactory WITH_CERTIFICATE = Credentials.sockets(true);
  private static final SocketFactory WITHOUT_CERTIFICATE = Credentials.sockets(false);

  /// @param error empty if the call has succeeded
  public record Reply(String error, JsonNode body) {}

  private final Socket plain;
  private Socket socket;

  private ConsulConnection(int port, int firstByte) throws IOException {
    plain = new Socket(InetAddress.getLoopbackAddress(), port);
    plain.setTcpNoDelay(true);
    plain.setSoTimeout(TIMEOUT_MILLIS);
    plain.getOutputStream().write(firstByte);
    socket = plain;
  }

  public static ConsulConnection plaintext(int port, int firstByte) throws IOException {
    return new ConsulConnection(port, firstByte);
  }

  /// Connects with the certificate of a client agent, and selects a protocol inside TLS.
  public static ConsulConnection ofAgent(int port, int protocol) throws IOException {
    ConsulConnection connection = encrypted(port, ConsulWire.TLS, true);
    connection.socket.getOutputStream().write(protocol);
    return connection;
  }

  public static ConsulConnection encrypted(int port, int firstByte, boolean withCertificate)
      throws IOException {
    var connection = new ConsulConnection(port, firstByte);
    var sockets = (SSLSocketFactory) (withCertificate ? WITH_CERTIFICATE : WITHOUT_CERTIFICATE);
    var tls = (SSLSocket) sockets.createSocket(connection.plain, "server", port, true);
    tls.startHandshake();
    connection.socket = tls;
    return connection;
  }

  public void send(Bytes bytes) throws IOException {
    socket.getOutputStream().write(bytes.shared());
  }

  /// Makes a call without yamux.
  ///
  /// @throws IOException also if the server closes the connection
  public Reply call(String method, JsonNode body) throws IOException {
    send(ConsulWire.call(method, body));
    JsonNode values = ConsulWire.decode(read(2));
    return new Reply(values.path(0).path("Error").asString(), values.path(1));
  }

  /// Reads this number of MessagePack values, and may discard what follows them.
  public Bytes read(int values) throws IOException {
    InputStream in = socket.getInputStream();
    var scanner = new MsgScanner();
    scanner.expect(values);
    byte[] bytes = new byte[4096];
    try {
      for (int length = 0; !scanner.scan(bytes, length) || scanner.position() > length; ) {
        bytes = length == bytes.length ? Arrays.copyOf(bytes, 2 * length) : bytes;
        int count = in.read(bytes, length, bytes.length - length);
        if (count < 0) {
          throw new EOFException("the server has closed the connection");
        }
        length += count;
      }
    } catch (MalformedException e) {
      throw new AssertionError("malformed reply", e);
    }
    return Bytes.owning(Arrays.copyOf(bytes, (int) scanner.position()));
  }

  /// Reads until the connection ends.
  public void transferTo(OutputStream out) throws IOException {
    socket.getInputStream().transferTo(out);
  }

  @Override
  public void close() throws IOException {
    plain.close();
  }
}
