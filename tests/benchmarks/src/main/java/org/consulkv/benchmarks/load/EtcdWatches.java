package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Locale;

/// The watches of etcd, over gRPC as its clients use them; its JSON gateway would cost more. The
/// few frames (RFC 9113) are encoded here, so that the load generator does the same work as for an
/// agent.
///
/// Threading: confined to one thread.
final class EtcdWatches implements WatchProtocol {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;
  private static final String LARGE_WINDOW = int32(1 << 30);
  private static final String PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
          + frame(SETTINGS, 0, 0, "\0\4" + LARGE_WINDOW)
          + frame(SETTINGS, ACK, 0, "")
          + frame(WINDOW_UPDATE, 0, 0, LARGE_WINDOW);

  private final Socket writer;
  private final DataInputStream responses;
  private int nextStream = 1;

  EtcdWatches(ServerProcess server) throws IOException {
    Client.awaitOk(server, Requests.get("/health"));
    writer = new Socket(server.http().getAddress(), server.http().getPort());
    writer.setTcpNoDelay(true);
    writer.setSoTimeout(60_000);
    responses = new DataInputStream(new BufferedInputStream(writer.getInputStream()));
    writer.getOutputStream().write(PREFACE.getBytes(ISO_8859_1));
  }

  @Override
  public void put(String key, long number) throws IOException {
    String message = field(1, key) + field(2, String.format(Locale.ROOT, "%0100d", number));
    writer
        .getOutputStream()
        .write(call(nextStream, "KV/Put", message, END_STREAM).getBytes(ISO_8859_1));
    nextStream += 2;
    boolean hasResult = false;
    for (boolean ended = false; !ended; ) {
      int lengthAndType = responses.readInt();
      int flags = responses.readByte();
      responses.skipNBytes((long) Integer.BYTES + (lengthAndType >>> 8));
      hasResult |= (lengthAndType & 0xff) == DATA;
      ended = (lengthAndType & 0xff) == HEADERS && (flags & END_STREAM) != 0;
    }
    if (!hasResult) {
      throw new IOException("etcd refused a write");
    }
  }

  /// A prefix is a range that ends before `0`, the character after the slash.
  @Override
  public ByteBuffer watch(String keyOrPrefix) {
    String end = keyOrPrefix.endsWith("/") ? field(2, keyOrPrefix.replaceAll("/$", "0")) : "";
    return Requests.bytes(
        PREFACE + call(1, "Watch/Watch", field(1, field(1, keyOrPrefix) + end), 0));
  }

  private static String call(int stream, String method, String message, int flags) {
    String headers =
        header(":method", "POST")
            + header(":scheme", "http")
            + header(":path", "/etcdserverpb." + method)
            + header(":authority", "127.0.0.1")
            + header("content-type", "application/grpc")
            + header("te", "trailers");
    return frame(HEADERS, END_HEADERS, stream, headers)
        + frame(DATA, flags, stream, "\0" + int32(message.length()) + message);
  }

  private static String frame(int type, int flags, int stream, String payload) {
    return int32(payload.length() << 8 | type) + (char) flags + int32(stream) + payload;
  }

  /// A literal header of HPACK whose name and value are shorter than 127 bytes.
  private static String header(String name, String value) {
    return "\0" + (char) name.length() + name + (char) value.length() + value;
  }

  /// A field of protobuf with fewer than 128 bytes.
  private static String field(int number, String bytes) {
    return Character.toString(number << 3 | 2) + (char) bytes.length() + bytes;
  }

  private static String int32(int value) {
    return new String(ByteBuffer.allocate(Integer.BYTES).putInt(value).array(), ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }
}
