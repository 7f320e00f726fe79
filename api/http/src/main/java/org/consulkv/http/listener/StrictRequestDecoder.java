package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;
import java.util.List;

/// Refuses malformed request lines that Netty's decoder would repair, but Go's server and most
/// proxies refuse: separators other than one space, and control characters before the line or in
/// its target. A request that is not understood completely must not change anything. Also limits
/// the number of header fields, each of which needs more memory than its bytes.
///
/// Threading: the connection's event loop.
class StrictRequestDecoder extends HttpRequestDecoder {
  /// End of the previous word of the request line.
  private int wordEnd;

  /// Whether the next byte that is neither CR nor LF begins a request.
  private boolean betweenRequests = true;

  private boolean beginsWithControl;

  /// Header fields of the current request.
  private int fields;

  private boolean http10;

  /// `Content-Length` fields of the current request, if it uses HTTP/1.0.
  private int lengths;

  /// Lines that were read since the last part of a request was decoded.
  private int lines;

  /// Whether a request was malformed; all further input is skipped.
  private boolean failed;

  StrictRequestDecoder(HttpDecoderConfig config) {
    super(config);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws Exception {
    if (betweenRequests) {
      checkFirstByte(in);
    }
    int start = in.readerIndex();
    super.decode(context, in, out);
    if (!out.isEmpty()) {
      lines = 0;
      failed |= out.getLast() instanceof HttpObject last && last.decoderResult().isFailure();
    } else if (!failed) {
      lines += lineFeeds(in, start);
    }
    if (lines > 2 * HttpLimits.HEADER_FIELDS) {
      // Netty copies a field for each of its continuation lines, and has no hook for them.
      in.skipBytes(in.readableBytes());
      ChannelWrites.close(context.channel());
    }
    betweenRequests |= !out.isEmpty() && out.getLast() instanceof LastHttpContent;
  }

  private static int lineFeeds(ByteBuf in, int start) {
    int count = 0;
    for (int i = start; i < in.readerIndex(); i++) {
      count += in.getByte(i) == '\n' ? 1 : 0;
    }
    return count;
  }

  @Override
  protected AsciiString splitHeaderName(byte[] line, int start, int length) {
    if (++fields > HttpLimits.HEADER_FIELDS) {
      throw new TooLongHttpHeaderException("too many header fields");
    }
    AsciiString name = super.splitHeaderName(line, start, length);
    if (http10 && HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name) && ++lengths > 1) {
      // For this version, Netty takes the first without comparing them.
      throw new IllegalArgumentException("the request has several lengths");
    }
    return name;
  }

  private void checkFirstByte(ByteBuf in) {
    for (int i = in.readerIndex(); i < in.writerIndex(); i++) {
      byte first = in.getByte(i);
      if (first != '\r' && first != '\n') {
        betweenRequests = false;
        beginsWithControl = isControl(first) || first == ' ';
        if (beginsWithControl) {
          in.setByte(i, '?'); // Netty would skip a line that has only such characters
        }
        return;
      }
    }
  }

  @Override
  protected HttpMessage createMessage(String[] initialLine) throws Exception {
    if (beginsWithControl) {
      throw malformed("begins with a control character or space");
    }
    fields = 0;
    lengths = 0;
    HttpMessage message = super.createMessage(initialLine);
    http10 = message.protocolVersion().minorVersion() == 0;
    return message;
  }

  @Override
  protected String splitFirstWordInitialLine(byte[] line, int start, int length) {
    wordEnd = start + length;
    return super.splitFirstWordInitialLine(line, start, length);
  }

  @Override
  protected String splitSecondWordInitialLine(byte[] line, int start, int length) {
    requireOneSpace(line, start);
    wordEnd = start + length;
    for (int i = start; i < wordEnd; i++) {
      if (isControl(line[i])) {
        throw malformed("has a control character in its target");
      }
    }
    return super.splitSecondWordInitialLine(line, start, length);
  }

  @Override
  protected String splitThirdWordInitialLine(byte[] line, int start, int length) {
    requireOneSpace(line, start);
    return super.splitThirdWordInitialLine(line, start, length);
  }

  private void requireOneSpace(byte[] line, int start) {
    if (start != wordEnd + 1 || line[wordEnd] != ' ') {
      throw malformed("has other characters than one space between its words");
    }
  }

  private static boolean isControl(byte b) {
    return (b >= 0 && b < ' ') || b == 0x7f;
  }

  private static IllegalArgumentException malformed(String problem) {
    return new IllegalArgumentException("the request line " + problem);
  }
}
