package org.consulkv.protocol.socket;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import jdk.net.ExtendedSocketOptions;
import org.consulkv.net.BulkInputStream;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.jspecify.annotations.Nullable;

/// A connection for one request at a time.
///
/// A peer can vanish without closing it, as when its machine loses power. A request with a timeout
/// notices that by itself. Any other one starts TCP's keep-alive probes once it has waited for five
/// seconds, which spares short commands the setup. They end the connection after 20 s of silence,
/// or as soon as a machine that has restarted answers one. An agent that is only paused keeps its
/// connections, because its kernel answers. TCP sends no probes while data is unacknowledged, so
/// each part of a long body has a timeout.
///
/// Threading: confined to one thread at a time, except [#close] and [#abort].
public final class Connection extends BulkInputStream
    implements Response.Source, Cancellation.Abortable {
  private static final int PROBE_SECONDS = 5;
  private static final int PROBES = 3;
  private static final Duration PART_TIMEOUT = Duration.ofSeconds(30);

  /// A channel reads through a native buffer of the requested size, which the thread then keeps.
  private static final int MAX_READ_BYTES = 128 * 1024;

  final Route route;
  final LineReader reader = new LineReader(this);

  /// The socket below all layers; null for a Unix socket.
  private final @Nullable Socket tcp;

  /// Null for a plain `Socket`.
  private final @Nullable SocketChannel channel;

  private final Deadline deadline = new Deadline(this);
  private volatile @Nullable Socket top;
  private InputStream in = InputStream.nullInputStream();
  private OutputStream out = OutputStream.nullOutputStream();
  private @Nullable Duration readTimeout;
  private boolean isProbing;

  /// At least one of the socket and the channel is given.
  Connection(Route route, @Nullable Socket tcp, @Nullable SocketChannel channel) {
    this.route = route;
    this.tcp = tcp;
    this.channel = channel;
  }

  void useLayer(Socket layer) throws IOException {
    top = layer;
    useStreams(layer.getInputStream(), layer.getOutputStream());
  }

  void useStreams(InputStream input, OutputStream output) {
    in = input;
    out = output;
  }

  /// Null for a Unix socket.
  public @Nullable Socket tcpSocket() {
    return tcp;
  }

  /// Starts the timeout of a request, which includes its whole response.
  ///
  /// @param timeout null for no limit
  public void startRequest(@Nullable Duration timeout, long sinceNanos) {
    if (timeout != null) {
      deadline.start(timeout, sinceNanos);
    }
  }

  /// Ends the timeout of a request, and returns false if that has already closed the connection.
  public boolean endRequest() {
    return deadline.stop();
  }

  /// Writes a request, and reads the head of its response. It closes the connection if that fails.
  ///
  /// @param location the path and query
  /// @param headers each as `Name: value`, without those that frame the body or log in to a proxy
  public ResponseReader send(Request request, String location, List<String> headers)
      throws IOException {
    try {
      if (tcp != null && !deadline.isRunning()) {
        tcp.setSoTimeout(PROBE_SECONDS * 1000);
      }
      RequestWriter.write(request, location, headers, this);
      return new ResponseReader(this, request);
    } catch (IOException e) {
      abort();
      throw e;
    }
  }

  /// Whether the peer has neither closed this idle connection nor sent anything, which would be its
  /// notice that it does. It does not wait, and needs a channel. After false, close the connection.
  boolean verifyIdle() {
    try {
      Objects.requireNonNull(channel).configureBlocking(false);
      int count = channel.read(ByteBuffer.allocate(1));
      channel.configureBlocking(true);
      return count == 0;
    } catch (IOException _) {
      return false; // reset or closed
    }
  }

  /// Starts the keep-alive probes, and limits the time of each read. Has no effect on a request
  /// with a timeout.
  ///
  /// @param timeout zero for no limit
  @Override
  public void setReadTimeout(Duration timeout) throws IOException {
    if (deadline.isRunning()) {
      return;
    }
    readTimeout = timeout.isZero() ? null : timeout;
    if (tcp != null && !isProbing) {
      tcp.setKeepAlive(true);
      if (tcp.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
        tcp.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, PROBE_SECONDS);
        tcp.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);
        tcp.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, PROBE_SECONDS);
      }
      tcp.setSoTimeout(0);
      isProbing = true;
    }
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Duration limit = readTimeout;
    if (limit != null) {
      deadline.start(limit, System.nanoTime());
    }
    try {
      int count = in.read(into, offset, Math.min(length, MAX_READ_BYTES));
      if (count < 0 && deadline.hasExpired()) {
        throw new EOFException(); // not the end of a body
      }
      return count;
    } catch (IOException e) {
      if (isProbing || !(e instanceof SocketTimeoutException)) {
        throw explain(e);
      }
      setReadTimeout(Duration.ZERO);
      return read(into, offset, length);
    } finally {
      if (limit != null) {
        deadline.stop();
      }
    }
  }

  /// Writes a part of a long body.
  ///
  /// @return false if the peer has closed the connection
  /// @throws IOException if the peer does not accept it in time
  boolean writePart(byte[] part, int length) throws IOException {
    boolean hasOwnLimit = !deadline.isRunning();
    if (hasOwnLimit) {
      deadline.start(PART_TIMEOUT, System.nanoTime());
    }
    try {
      out.write(part, 0, length);
      return true;
    } catch (IOException e) {
      if (deadline.hasExpired()) {
        throw explain(e);
      }
      return false;
    } finally {
      if (hasOwnLimit) {
        deadline.stop();
      }
    }
  }

  void write(byte[] bytes) throws IOException {
    try {
      out.write(bytes);
    } catch (IOException e) {
      throw explain(e);
    }
  }

  IOException explain(IOException error) {
    return deadline.explain(error);
  }

  /// Ends TLS in order, which waits for a write in progress.
  @Override
  public void close() {
    closeQuietly(top);
    abort();
  }

  /// Closes the socket below TLS, which never blocks.
  @Override
  public void abort() {
    closeQuietly(tcp != null ? tcp : channel);
    deadline.cancel();
  }

  private static void closeQuietly(@Nullable Closeable socket) {
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException _) {
      // The response has been read or is no longer needed.
    }
  }
}
