package org.consulkv.http.listener;

import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http2.Http2FrameLogger;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.logging.LogLevel;

/// Makes Netty's decoders refuse a `Content-Length` of more than [HttpLimits#CONTENT_LENGTH_CHARS].
/// They would split it at its commas and hold all pieces at once.
final class ContentLengthLimit {
  private ContentLengthLimit() {}

  private static boolean isTooLong(Object value) {
    return value instanceof CharSequence text && text.length() > HttpLimits.CONTENT_LENGTH_CHARS;
  }

  static final class Http1 implements HttpHeadersFactory {
    @Override
    public HttpHeaders newHeaders() {
      return new DefaultHttpHeaders() {
        @Override
        public HttpHeaders add(CharSequence name, Object value) {
          if (isTooLong(value) && CONTENT_LENGTH.contentEqualsIgnoreCase(name)) {
            throw new IllegalArgumentException("Content-Length is too long");
          }
          return super.add(name, value);
        }
      };
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
      return newHeaders();
    }
  }

  /// Logs nothing. A frame logger is the only hook between decompressing a head and checking it.
  static final class Http2 extends Http2FrameLogger {
    Http2() {
      super(LogLevel.TRACE);
    }

    @Override
    public boolean isEnabled() {
      return false;
    }

    @Override
    public void logHeaders(
        Direction direction,
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int padding,
        boolean endStream) {
      if (direction == Direction.INBOUND
          && headers.getAll(CONTENT_LENGTH).stream().anyMatch(ContentLengthLimit::isTooLong)) {
        headers.set(CONTENT_LENGTH, "too long"); // no number, so the decoder resets the stream
      }
    }

    @Override
    public void logHeaders(
        Direction direction,
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int streamDependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean endStream) {
      logHeaders(direction, context, streamId, headers, padding, endStream);
    }
  }
}
