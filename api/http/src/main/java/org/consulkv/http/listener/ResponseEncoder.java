package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.FastThreadLocal;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Encodes responses as HTTP/1.1. All but large ones need one buffer and one write. HTTP/2
/// translates the same heads ([Http2Messages]).
///
/// Threading: thread-safe; each event loop has its own scratch buffer.
final class ResponseEncoder {
  private static final byte[] CONTINUE = ascii("HTTP/1.1 100 Continue\r\n\r\n");
  private static final byte[] CONTENT_LENGTH = ascii("Content-Length: ");
  private static final byte[] CLOSE = ascii("Connection: close\r\n");
  private static final byte[] KEEP_ALIVE = ascii("Connection: keep-alive\r\n");
  static final byte[] GZIP = ascii("Content-Encoding: gzip\r\n");
  private static final byte[] CHUNKED = ascii("Transfer-Encoding: chunked\r\n");
  private static final byte[] VARY = ascii("Vary: Accept-Encoding\r\n");
  private static final byte[] REQUEST_ID = ascii(Response.REQUEST_ID + ": ");
  private static final byte[] CRLF = ascii("\r\n");

  /// Bodies up to this size are copied behind their head, which is cheaper than a second write.
  private static final int COPY_MAX = 16 * 1024;

  private static final FastThreadLocal<HeaderLines> SCRATCH =
      new FastThreadLocal<>() {
        @Override
        protected HeaderLines initialValue() {
          return new HeaderLines(1024);
        }
      };

  /// By status code; filled at the first use.
  private final AtomicReferenceArray<byte @Nullable []> statusLines =
      new AtomicReferenceArray<>(600);

  private final byte[] configuredHeaders;

  /// @param responseHeaders added to every response to a well-formed request
  /// @param idleTimeout zero for none. Clients learn it, so that they retire a connection in time.
  ResponseEncoder(Map<String, String> responseHeaders, Duration idleTimeout) {
    HeaderLines lines = new HeaderLines(128);
    responseHeaders.forEach(lines::line);
    if (idleTimeout.isPositive()) {
      lines.line("Keep-Alive", "timeout=" + idleTimeout.toSeconds());
    }
    configuredHeaders = Arrays.copyOf(lines.bytes(), lines.length());
  }

  /// Writes the response without flushing. The caller must still release it.
  ///
  /// @throws OutOfMemoryError if there is no memory for the encoded response; a part may have been
  ///   written
  void write(Channel channel, ClientExchange exchange, Response reply, boolean keepAlive) {
    HeaderLines head = wholeHead(exchange, reply, keepAlive);
    ByteBuf owned = reply.owned();
    SharedBody shared = reply.shared();
    if (!sendsBody(exchange, reply)) {
      ChannelWrites.write(channel, copy(channel.alloc(), head, head.length()));
    } else if (owned != null) {
      writeOwned(channel, head, owned);
    } else if (shared != null) {
      writeShared(channel, head, shared.plain());
    }
  }

  static boolean sendsBody(ClientExchange exchange, Response reply) {
    return !exchange.isHead() && reply.bodyLength() > 0;
  }

  /// Compresses the body if the client accepts this, and returns the head, which is valid until
  /// this event loop encodes the next one.
  HeaderLines wholeHead(ClientExchange exchange, Response reply, boolean keepAlive) {
    if (exchange.acceptsGzip()
        && reply.bodyLength() >= HttpLimits.GZIP_MIN_BYTES
        && reply.fromRoute()) {
      ByteBuf owned = reply.owned();
      byte[] compressed = owned != null ? Gzip.compress(owned) : compressed(reply.shared());
      reply.release();
      reply.body(compressed).headerLines(GZIP);
    }
    HeaderLines head = head(exchange, reply, keepAlive);
    if (allowsBody(reply.status())) {
      head.raw(CONTENT_LENGTH).number(reply.bodyLength()).end();
    }
    return head.raw(CRLF);
  }

  /// Writes `100 Continue`, without flushing.
  static void writeContinue(Channel channel) {
    ChannelWrites.write(
        channel, channel.alloc().directBuffer(CONTINUE.length).writeBytes(CONTINUE));
  }

  private static byte[] compressed(@Nullable SharedBody body) {
    return body == null ? Gzip.compress(new byte[0]) : body.gzip();
  }

  /// Writes the head of a response whose body follows in chunks or, for HTTP/1.0, until the
  /// connection is closed.
  void writeStreamHead(
      Channel channel, ClientExchange exchange, Response reply, boolean keepAlive) {
    HeaderLines head = streamHead(exchange, reply, keepAlive);
    ChannelWrites.write(channel, copy(channel.alloc(), head, head.length()));
  }

  /// The head of a streamed response; valid until this event loop encodes the next one.
  HeaderLines streamHead(ClientExchange exchange, Response reply, boolean keepAlive) {
    HeaderLines head = head(exchange, reply, keepAlive);
    if (exchange.chunks()) {
      head.raw(CHUNKED);
    }
    return head.raw(CRLF);
  }

  private byte[] statusLine(int status) {
    byte[] line = statusLines.get(status);
    if (line == null) {
      line = ascii("HTTP/1.1 " + HttpResponseStatus.valueOf(status) + "\r\n");
      statusLines.set(status, line);
    }
    return line;
  }

  private HeaderLines head(ClientExchange exchange, Response reply, boolean keepAlive) {
    HeaderLines head = SCRATCH.get();
    head.clear();
    head.raw(statusLine(reply.status()));
    reply.writeHeaders(head);
    if (reply.fromRoute()) {
      head.raw(VARY);
    }
    if (reply.hasConfiguredHeaders()) {
      head.raw(configuredHeaders);
    }
    head.raw(REQUEST_ID).hex(exchange.trace().idHigh()).hex(exchange.trace().idLow()).end();
    head.raw(HttpDate.line());
    if (!keepAlive) {
      head.raw(CLOSE);
    } else if (exchange.isHttp10()) {
      head.raw(KEEP_ALIVE);
    }
    return head;
  }

  private static void writeOwned(Channel channel, HeaderLines head, ByteBuf body) {
    int start = body.readerIndex() - head.length();
    if (start >= 0) {
      body.setBytes(start, head.bytes(), 0, head.length()).readerIndex(start);
    } else {
      ChannelWrites.write(channel, copy(channel.alloc(), head, head.length()));
    }
    ChannelWrites.write(channel, body.retain());
  }

  private static void writeShared(Channel channel, HeaderLines head, byte[] body) {
    if (body.length <= COPY_MAX) {
      ByteBuf all = copy(channel.alloc(), head, head.length() + body.length).writeBytes(body);
      ChannelWrites.write(channel, all);
    } else {
      ChannelWrites.write(channel, copy(channel.alloc(), head, head.length()));
      ChannelWrites.write(channel, LastSentBody.buffer(body, channel));
    }
  }

  private static ByteBuf copy(ByteBufAllocator allocator, HeaderLines head, int capacity) {
    return allocator.directBuffer(capacity).writeBytes(head.bytes(), 0, head.length());
  }

  private static boolean allowsBody(int status) {
    return status >= 200 && status != 204 && status != 304;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
