package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Sends frames of HTTP/2 exactly as a test says, and opens no window by itself.
public final class RawHttp2Client implements AutoCloseable {
  private static final int FRAME_BYTES = 16_384;

  private final Socket socket = new Socket();
  private final DataInputStream in;
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(true);
  private final Map<Integer, Stream> streams = new HashMap<>();
  private int nextId = 1;
  private int pongs;
  private long goAwayCode = -1;

  /// The frames that have arrived for a stream.
  public final class Stream {
    final int id;
    final List<String> statuses = new ArrayList<>();
    private final Map<String, String> headers = new HashMap<>();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    long window = 65_535;
    long resetCode = -1;
    boolean ended;

    Stream(int id) {
      this.id = id;
    }

    /// Waits for the end of the response, and returns its status.
    public int status() throws IOException {
      readUntil(() -> ended || resetCode >= 0);
      if (!ended) {
        throw new IOException("the stream was reset with code " + resetCode);
      }
      return Integer.parseInt(statuses.getLast());
    }

    public String header(String name) {
      return headers.getOrDefault(name, "");
    }

    public byte[] bytes() {
      return body.toByteArray();
    }

    public String text() {
      return body.toString(ISO_8859_1);
    }

    /// Sends a part of the body as fast as the window allows.
    public Stream send(byte[] bytes, boolean last) throws IOException {
      int at = 0;
      do {
        readUntil(() -> window > 0 || bytes.length == 0);
        int end = at + (int) Math.min(Math.min(window, FRAME_BYTES), bytes.length - at);
        int flags = last && end == bytes.length ? Http2Flags.END_STREAM : 0;
        frame(Http2FrameTypes.DATA, flags, id, Arrays.copyOfRange(bytes, at, end));
        window -= end - at;
        at = end;
      } while (at < bytes.length);
      return this;
    }

    public void reset() throws IOException {
      frame(Http2FrameTypes.RST_STREAM, 0, id, number(8));
    }

    void openWindow(int bytes) throws IOException {
      frame(Http2FrameTypes.WINDOW_UPDATE, 0, id, number(bytes));
    }

    long awaitReset() throws IOException {
      readUntil(() -> resetCode >= 0);
      return resetCode;
    }
  }

  /// @param windowBytes the initial window of responses
  public RawHttp2Client(SocketAddress address, int windowBytes) throws IOException {
    socket.connect(address);
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(socket.getInputStream());
    for (char c : RequestDecoder.HTTP2_PREFACE.toCharArray()) {
      write(new byte[] {(byte) c});
    }
    byte[] settings = ByteBuffer.allocate(6).putShort((short) 4).putInt(windowBytes).array();
    frame(Http2FrameTypes.SETTINGS, 0, 0, settings);
    frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, number(1 << 30));
  }

  public Stream get(String target, String... fields) throws IOException {
    return request("GET", target, true, fields);
  }

  /// @param fields names and values alternate
  public Stream request(String method, String target, boolean ends, String... fields)
      throws IOException {
    var all = new ArrayList<String>();
    all.addAll(List.of(":method", method, ":scheme", "http", ":authority", "a", ":path", target));
    all.addAll(List.of(fields));
    return open(ends, all);
  }

  Stream open(boolean ends, List<String> fields) throws IOException {
    var stream = new Stream(nextId);
    streams.put(nextId, stream);
    nextId += 2;
    ByteBuf block = Unpooled.buffer();
    for (int i = 0; i < fields.size(); i += 2) {
      literal(literal(block.writeByte(0), fields.get(i)), fields.get(i + 1));
    }
    for (boolean first = true; block.isReadable(); first = false) {
      ByteBuf part = block.readSlice(Math.min(FRAME_BYTES, block.readableBytes()));
      frame(
          first ? Http2FrameTypes.HEADERS : Http2FrameTypes.CONTINUATION,
          (first && ends ? Http2Flags.END_STREAM : 0)
              | (block.isReadable() ? 0 : Http2Flags.END_HEADERS),
          stream.id,
          ByteBufUtil.getBytes(part));
    }
    return stream;
  }

  private static ByteBuf literal(ByteBuf block, String text) {
    block.writeByte(Math.min(text.length(), 127));
    if (text.length() >= 127) {
      int rest = text.length() - 127;
      for (; rest >= 128; rest >>= 7) {
        block.writeByte(rest | 128);
      }
      block.writeByte(rest);
    }
    return block.writeBytes(text.getBytes(ISO_8859_1));
  }

  static byte[] encode(int type, int flags, int streamId, byte[] payload) {
    return ByteBuffer.allocate(9 + payload.length)
        .putInt(payload.length << 8 | type)
        .put((byte) flags)
        .putInt(streamId)
        .put(payload)
        .array();
  }

  void frame(int type, int flags, int streamId, byte[] payload) throws IOException {
    write(encode(type, flags, streamId, payload));
  }

  void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  private static byte[] number(int value) {
    return ByteBuffer.allocate(4).putInt(value).array();
  }

  /// Returns when the server has handled all frames, and its replies to them have arrived.
  public void sync() throws IOException {
    for (int i = 0; i < 2; i++) { // the reply to a PING can overtake DATA frames
      int expected = pongs + 1;
      frame(Http2FrameTypes.PING, 0, 0, new byte[8]);
      readUntil(() -> pongs == expected);
    }
  }

  public long awaitGoAway() throws IOException {
    readUntil(() -> goAwayCode >= 0);
    return goAwayCode;
  }

  /// Reads frames until the condition holds.
  public void readUntil(BooleanSupplier condition) throws IOException {
    while (!condition.getAsBoolean()) {
      int lengthAndType = in.readInt();
      int flags = in.readByte();
      Stream stream = streams.getOrDefault(in.readInt(), new Stream(0));
      byte[] payload = in.readNBytes(lengthAndType >>> 8);
      switch ((byte) lengthAndType) {
        case Http2FrameTypes.HEADERS -> {
          readHeaders(stream, payload);
          stream.ended = (flags & Http2Flags.END_STREAM) != 0;
        }
        case Http2FrameTypes.DATA -> {
          stream.body.writeBytes(payload);
          stream.ended = (flags & Http2Flags.END_STREAM) != 0;
        }
        case Http2FrameTypes.RST_STREAM ->
            stream.resetCode = stream.resetCode < 0 ? payload[3] : stream.resetCode;
        case Http2FrameTypes.WINDOW_UPDATE -> stream.window += ByteBuffer.wrap(payload).getInt();
        case Http2FrameTypes.GO_AWAY -> goAwayCode = ByteBuffer.wrap(payload).getInt(4);
        case Http2FrameTypes.PING -> pongs++;
        default -> {}
      }
    }
  }

  private void readHeaders(Stream stream, byte[] block) throws IOException {
    try {
      decoder
          .decodeHeaders(stream.id, Unpooled.wrappedBuffer(block))
          .forEach(it -> stream.headers.put(it.getKey().toString(), it.getValue().toString()));
    } catch (Http2Exception e) {
      throw new IOException("malformed response", e);
    }
    stream.statuses.add(stream.header(":status"));
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  void assertClosed() {
    assertThatThrownBy(() -> readUntil(() -> false))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(SocketTimeoutException.class);
  }
}
