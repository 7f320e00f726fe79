package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// An HTTP/2 client for watchers that takes little CPU time. It does not decode response headers.
/// Its flow-control windows of 1 GiB are never renewed.
///
/// Threading: one thread may read while another sends; any thread may close it.
final class Http2Connection implements AutoCloseable {
  static final int DATA = 0;
  static final int RST_STREAM = 3;
  static final int PING = 6;
  static final int GOAWAY = 7;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int READ_TIMEOUT_MILLIS = 120_000;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private int nextId = 1;

  /// @param ends whether it completes a response
  /// @param payload with one character for each byte
  record Frame(int type, int streamId, boolean ends, String payload) {}

  private Http2Connection(Socket socket, InetSocketAddress server) throws IOException {
    this.socket = socket;
    try {
      socket.connect(server);
      socket.setSoTimeout(READ_TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
      out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16));
      out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
      write(SETTINGS, 0, 0, new byte[] {0, 4, 0x40, 0, 0, 0}); // the initial window of streams
      write(WINDOW_UPDATE, 0, 0, new byte[] {0x40, 0, 0, 0});
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  static Http2Connection plain(InetSocketAddress server) throws IOException {
    return new Http2Connection(new Socket(), server);
  }

  static Http2Connection secure(InetSocketAddress server, SSLContext tls) throws IOException {
    var socket = (SSLSocket) tls.getSocketFactory().createSocket();
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    socket.setSSLParameters(parameters);
    return new Http2Connection(socket, server);
  }

  /// Buffers a request until [#flush], and returns the ID of its stream. The path and each header
  /// must be shorter than 127 bytes.
  int get(String path, Map<String, String> headers) throws IOException {
    var block = new ByteArrayOutputStream();
    block.write(0x82); // GET
    block.write(socket instanceof SSLSocket ? 0x87 : 0x86); // https or http
    field(block, ":authority", "127.0.0.1");
    field(block, ":path", path);
    headers.forEach((name, value) -> field(block, name, value));
    int id = nextId;
    nextId += 2;
    write(HEADERS, END_STREAM | END_HEADERS, id, block.toByteArray());
    return id;
  }

  /// Sends the buffered requests, and a ping after them.
  void ping() throws IOException {
    write(PING, 0, 0, new byte[8]);
    flush();
  }

  void flush() throws IOException {
    out.flush();
  }

  Frame read() throws IOException {
    int lengthAndType = in.readInt();
    int type = lengthAndType & 0xff;
    boolean ends = (in.readByte() & END_STREAM) != 0 && (type == DATA || type == HEADERS);
    int streamId = in.readInt();
    byte[] payload = new byte[lengthAndType >>> 8];
    in.readFully(payload);
    return new Frame(type, streamId, ends, new String(payload, ISO_8859_1));
  }

  /// Writes a literal field (RFC 7541).
  private static void field(ByteArrayOutputStream block, String name, String value) {
    block.write(0);
    for (String text : List.of(name, value)) {
      block.write(text.length());
      block.writeBytes(text.getBytes(ISO_8859_1));
    }
  }

  private void write(int type, int flags, int streamId, byte[] payload) throws IOException {
    out.writeInt(payload.length << 8 | type);
    out.writeByte(flags);
    out.writeInt(streamId);
    out.write(payload);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
