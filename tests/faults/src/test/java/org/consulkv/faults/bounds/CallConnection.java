package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.SSLSocketFactory;
import org.consulkv.faults.node.Credentials;

/// A connection to the server port with the certificate of a client agent, or without TLS.
///
/// Threading: one thread sends; any thread may close it.
final class CallConnection implements AutoCloseable {
  static final String REFUSED = "refused: ";
  static final String WAITING = "waiting";
  static final String STREAM = "api.stream";

  private static final int REQUEST = 1;
  private static final int RESPONSE = 2;
  private static final int FAILURE = 3;
  private static final int CANCEL = 4;
  private static final int END = 7;
  private static final int CHUNK = 64 << 10;

  private static final SSLSocketFactory TLS = (SSLSocketFactory) Credentials.sockets(true);

  private final Socket plain;
  private final DataOutputStream out;
  private final DataInputStream in;
  private final String method;
  private long calls;

  CallConnection(int port, String method) throws IOException {
    this(port, method, true);
  }

  CallConnection(int port, String method, boolean encrypted) throws IOException {
    this.method = method;
    plain = new Socket(InetAddress.getLoopbackAddress(), port);
    plain.setTcpNoDelay(true);
    Socket socket = encrypted ? TLS.createSocket(plain, "server", port, true) : plain;
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), CHUNK));
    in = new DataInputStream(socket.getInputStream());
    out.writeBytes(method.equals(STREAM) ? "CKR2S" : "CKR2C");
    out.flush();
  }

  /// Sends a request without waiting. A stream has only one.
  void send(byte[] request) throws IOException {
    if (method.equals(STREAM)) {
      chunk(REQUEST, method.getBytes(ISO_8859_1));
      chunk(REQUEST, ByteBuffer.allocate(4).putInt(request.length).array());
      for (int at = 0; at < request.length; at += CHUNK) {
        chunk(REQUEST, Arrays.copyOfRange(request, at, Math.min(request.length, at + CHUNK)));
      }
      chunk(END, new byte[0]);
    } else {
      out.writeInt(10 + method.length() + request.length);
      out.writeByte(REQUEST);
      out.writeLong(++calls);
      out.writeByte(method.length());
      out.writeBytes(method);
      out.write(request);
    }
  }

  void flush() throws IOException {
    out.flush();
  }

  void cancelLast() throws IOException {
    chunk(CANCEL, ByteBuffer.allocate(8).putLong(calls).array());
  }

  private void chunk(int type, byte[] content) throws IOException {
    out.writeInt(1 + content.length);
    out.writeByte(type);
    out.write(content);
  }

  /// Returns the next answer with one character for each byte, a refusal, or [#WAITING].
  String answer(Duration timeout) throws IOException {
    out.flush();
    plain.setSoTimeout((int) timeout.toMillis());
    int head = method.equals(STREAM) ? 1 : 9;
    try {
      while (true) {
        String frame = new String(in.readNBytes(in.readInt()), ISO_8859_1);
        if (frame.charAt(0) == FAILURE) {
          return REFUSED + frame.substring(head + 1);
        } else if (frame.charAt(0) == RESPONSE && (head > 1 || frame.length() > 1)) {
          return frame.substring(head);
        }
      }
    } catch (SocketTimeoutException _) {
      return WAITING;
    }
  }

  @Override
  public void close() throws IOException {
    plain.close();
  }
}
