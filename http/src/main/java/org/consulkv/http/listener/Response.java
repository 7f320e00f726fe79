package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.consulkv.server.ApiException;
import org.consulkv.server.ErrorKind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The response to a request.
///
/// Threading: confined to the thread that builds it, until it is sent.
public final class Response {
  private static final Logger LOG = LoggerFactory.getLogger(Response.class);

  /// Bytes reserved in front of a body, so that head and body are sent from one buffer.
  private static final int HEAD_ROOM = 512;

  public static final HeaderName CONTENT_TYPE = HeaderName.of("Content-Type");
  public static final String PLAIN_TEXT = "text/plain; charset=utf-8";

  private final int status;
  private final HeaderLines headers = new HeaderLines(256);
  private @Nullable SharedBody shared;
  private @Nullable ByteBuf owned;
  private @Nullable LongBody longBody;
  private boolean fromRoute = true;
  private boolean configured = true;
  private boolean compressible = true;
  private boolean close;

  private Response(int status) {
    this.status = status;
  }

  /// An encoded header name, with its colon.
  public static final class HeaderName {
    private final byte[] bytes;

    private HeaderName(byte[] bytes) {
      this.bytes = bytes;
    }

    public static HeaderName of(String name) {
      return new HeaderName((name + ": ").getBytes(ISO_8859_1));
    }
  }

  /// A body that is streamed.
  public interface LongBody extends Closeable {
    /// Writes the whole body. Called at most once.
    ///
    /// @param out blocks while the client reads slowly, and fails when it has disconnected
    void writeTo(OutputStream out) throws IOException;

    /// Closes the source of the body. Also called if the body was not written.
    @Override
    default void close() throws IOException {}
  }

  public static Response of(int status) {
    return new Response(status);
  }

  /// A response with a plain text message.
  public static Response text(int status, String message) {
    return of(status).header(CONTENT_TYPE, PLAIN_TEXT).body(message.getBytes(UTF_8));
  }

  public Response header(HeaderName name, String value) {
    headers.raw(name.bytes).text(value).end();
    return this;
  }

  public Response header(HeaderName name, long value) {
    headers.raw(name.bytes).number(value).end();
    return this;
  }

  /// Adds encoded header lines, each with its line end.
  public Response headerLines(byte[] lines) {
    headers.raw(lines);
    return this;
  }

  /// Sets the body. The array must not change any more.
  public Response body(byte[] bytes) {
    return body(new SharedBody(bytes));
  }

  /// Sets a body that other responses may share.
  public Response body(SharedBody body) {
    shared = body;
    return this;
  }

  /// Writes the body into a buffer that the response owns. If writing fails, the buffer is
  /// released.
  ///
  /// @param expectedBytes estimated length, which avoids copying
  /// @throws ApiException if there is not enough memory for the body
  public Response body(ByteBufAllocator allocator, int expectedBytes, Consumer<ByteBuf> writer) {
    ByteBuf buffer = null;
    try {
      buffer = allocator.directBuffer(HEAD_ROOM + expectedBytes);
      writer.accept(buffer.setIndex(HEAD_ROOM, HEAD_ROOM));
      owned = buffer;
      buffer = null;
      return this;
    } catch (OutOfMemoryError e) {
      throw new ApiException(
          ErrorKind.OVERLOADED, "no memory for this answer now; ask for less, or again later", e);
    } finally {
      if (buffer != null) {
        buffer.release();
      }
    }
  }

  /// Sets a body that a separate thread writes while the client reads it, so that neither a long
  /// body nor a slow client uses memory.
  public Response longBody(LongBody body) {
    longBody = body;
    return this;
  }

  /// Omits the headers that the listener adds to responses of routes, except the configured ones.
  public Response outsideRoutes() {
    fromRoute = false;
    return this;
  }

  /// Omits all headers that the listener adds.
  public Response bare() {
    configured = false;
    return outsideRoutes();
  }

  /// Disables compression, for a body that is already compressed.
  public Response uncompressed() {
    compressible = false;
    return this;
  }

  /// Closes the connection after this response.
  public Response close() {
    close = true;
    return this;
  }

  public int status() {
    return status;
  }

  /// The header lines, each with its line end.
  public byte[] lines() {
    return Arrays.copyOf(headers.bytes(), headers.length());
  }

  /// The value of a header that was added with this name; empty if there is none.
  public String headerValue(HeaderName name) {
    byte[] lines = headers.bytes();
    for (int start = 0; start < headers.length(); ) {
      int end = start;
      while (end < headers.length() && lines[end] != '\r') {
        end++;
      }
      int value = start + name.bytes.length;
      if (value <= end && Arrays.equals(lines, start, value, name.bytes, 0, name.bytes.length)) {
        return new String(lines, value, end - value, ISO_8859_1);
      }
      start = end + 2;
    }
    return "";
  }

  /// Whether the body is streamed.
  public boolean isLong() {
    return longBody != null;
  }

  @Nullable LongBody longBody() {
    return longBody;
  }

  /// Writes the whole body and blocks as long as `out` does. The caller must still call [#release].
  public void writeBodyTo(OutputStream out) throws IOException {
    if (longBody == null) {
      out.write(takeBody());
    } else {
      longBody.writeTo(out);
    }
  }

  /// Returns the whole body in memory, even if it is long, and releases the response.
  public byte[] takeBody() {
    if (longBody != null) {
      var bytes = new ByteArrayOutputStream();
      try {
        longBody.writeTo(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException("failed to write a response to memory", e);
      } finally {
        release();
      }
      return bytes.toByteArray();
    }
    if (owned != null) {
      try {
        return ByteBufUtil.getBytes(owned);
      } finally {
        release();
      }
    }
    return shared == null ? new byte[0] : shared.plain();
  }

  /// Whether a streamed body is compressed if the client accepts this.
  boolean isCompressible() {
    return compressible && fromRoute;
  }

  boolean closes() {
    return close;
  }

  boolean fromRoute() {
    return fromRoute;
  }

  /// Whether `http_config.response_headers` are added.
  boolean hasConfiguredHeaders() {
    return configured;
  }

  HeaderLines headers() {
    return headers;
  }

  @Nullable SharedBody shared() {
    return shared;
  }

  @Nullable ByteBuf owned() {
    return owned;
  }

  /// Frees the body, whether it was sent or not. Further calls have no effect.
  public void release() {
    if (owned != null) {
      owned.release();
      owned = null;
    }
    if (longBody != null) {
      LongBody body = longBody;
      longBody = null;
      try {
        body.close();
      } catch (IOException e) {
        LOG.debug("failed to close the source of an HTTP response", e);
      }
    }
  }
}
