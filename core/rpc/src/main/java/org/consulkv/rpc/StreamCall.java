package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.util.Objects;
import javax.net.ssl.SSLSocket;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.net.AddressFormat;
import org.consulkv.net.BulkInputStream;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.jspecify.annotations.Nullable;

/// A streaming call on a connection of its own; reads the response.
///
/// Threading: confined to the thread of the caller, which it blocks.
final class StreamCall extends BulkInputStream {
  private static final int MAX_FRAME_BYTES = 2 * Frame.CHUNK;

  private final Socket socket;
  private final DataInputStream in;
  private int remaining;
  private boolean ended;

  private StreamCall(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), Frame.CHUNK));
  }

  /// Sends the whole request and returns when the response begins.
  static StreamCall exchange(
      SourceAddress source,
      InetSocketAddress to,
      String method,
      InputStream request,
      @Nullable RpcTls tls,
      RpcLimits limits)
      throws IOException {
    Socket plain = new Socket();
    Socket socket = connect(plain, source, to, tls, limits);
    try {
      send(
          new StalledWriteDetector(socket.getOutputStream(), plain, limits.stallTimeout()),
          method,
          request);
      var answer = new StreamCall(socket);
      answer.nextFrame();
      return answer;
    } catch (RpcException e) {
      socket.close();
      throw e;
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw lost("the call to " + AddressFormat.hostPort(to), e);
    }
  }

  private static Socket connect(
      Socket socket,
      SourceAddress source,
      InetSocketAddress to,
      @Nullable RpcTls tls,
      RpcLimits limits) {
    try {
      InetSocketAddress remote =
          to.isUnresolved() ? new InetSocketAddress(to.getHostString(), to.getPort()) : to;
      InetSocketAddress local = source.toward(remote);
      if (local != null) {
        socket.bind(local);
      }
      socket.connect(remote, (int) limits.connectTimeout().toMillis());
      socket.setSoTimeout((int) limits.stallTimeout().toMillis()); // heartbeats are more frequent
      socket.setTcpNoDelay(true);
      return tls == null ? socket : encrypted(socket, to, tls);
    } catch (IOException e) {
      try {
        socket.close();
      } catch (IOException closing) {
        e.addSuppressed(closing);
      }
      throw new RpcException(Reason.UNREACHABLE, "cannot reach " + to + ": " + e.getMessage(), e);
    }
  }

  private static Socket encrypted(Socket plain, InetSocketAddress to, RpcTls tls)
      throws IOException {
    String name = tls.serverName() == null ? to.getHostString() : tls.serverName().toString();
    var socket =
        (SSLSocket) tls.context().getSocketFactory().createSocket(plain, name, to.getPort(), true);
    socket.setSSLParameters(tls.outgoing(socket.getSSLParameters()));
    socket.startHandshake();
    try { // the handshake may have resumed a session
      tls.callers().verifyServer(RpcTls.chainOf(socket.getSession()));
    } catch (CertificateException e) {
      throw new IOException(e.getMessage(), e);
    }
    return socket;
  }

  private static void send(OutputStream to, String method, InputStream request) throws IOException {
    var out = new DataOutputStream(new BufferedOutputStream(to, Frame.CHUNK + 16));
    out.writeInt(Frame.MAGIC);
    out.writeByte(Frame.STREAM);
    byte[] name = method.getBytes(UTF_8);
    write(out, Frame.REQUEST, name, name.length);
    out.flush(); // lets the server start before the rest of the request arrives
    byte[] chunk = new byte[Frame.CHUNK];
    int count = request.readNBytes(chunk, 0, chunk.length);
    while (count > 0) {
      write(out, Frame.REQUEST, chunk, count);
      count = request.readNBytes(chunk, 0, chunk.length);
    }
    write(out, Frame.END, chunk, 0);
    out.flush();
  }

  private static void write(DataOutputStream out, byte type, byte[] bytes, int length)
      throws IOException {
    out.writeInt(1 + length);
    out.writeByte(type);
    out.write(bytes, 0, length);
  }

  /// Advances to the next frame with content, or to the end.
  private void nextFrame() throws IOException {
    while (remaining == 0 && !ended) {
      int length = in.readInt();
      if (length < 1 || length > MAX_FRAME_BYTES) {
        throw new IOException("malformed frame of " + length + " bytes");
      }
      byte type = in.readByte();
      if (type == Frame.FAILURE) {
        Reason reason = Frame.reason(in.readByte());
        throw RpcException.received(reason, new String(in.readNBytes(length - 2), UTF_8));
      }
      ended = type == Frame.END;
      remaining = length - 1;
    }
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    try {
      nextFrame();
      if (ended) {
        return -1;
      }
      int count = in.read(target, offset, Math.min(length, remaining));
      if (count < 0) {
        throw new IOException("the connection was closed before the end of the response");
      }
      remaining -= count;
      return count;
    } catch (IOException e) {
      throw lost("the response of " + socket.getRemoteSocketAddress(), e);
    }
  }

  private static RpcException lost(String what, Exception why) {
    return new RpcException(
        Reason.LOST,
        what
            + " was lost: "
            + Objects.requireNonNullElse(why.getMessage(), "the connection is closed"),
        why);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
