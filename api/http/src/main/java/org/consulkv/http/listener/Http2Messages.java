package org.consulkv.http.listener;

import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.Arrays;
import java.util.Map;

/// Translates between the header blocks of HTTP/2 and the heads of HTTP/1.1, which the rest of the
/// listener uses (RFC 9113, section 8).
final class Http2Messages {
  /// The size of a field in addition to its name and value (RFC 9113, section 6.5.2).
  private static final int FIELD_BYTES = 32;

  private Http2Messages() {}

  /// The size of a block after decompression.
  static int size(Http2Headers block) {
    int bytes = 0;
    for (Map.Entry<CharSequence, CharSequence> field : block) {
      bytes += field.getKey().length() + field.getValue().length() + FIELD_BYTES;
    }
    return bytes;
  }

  /// Returns the request; a malformed one has a failed [HttpRequest#decoderResult].
  ///
  /// @param hasBody whether the stream continues after the block
  static HttpRequest request(Http2Headers block, boolean hasBody) {
    try {
      return translate(block, hasBody);
    } catch (IllegalArgumentException | TooLongHttpHeaderException e) {
      var malformed = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
      malformed.setDecoderResult(DecoderResult.failure(e));
      return malformed;
    }
  }

  private static HttpRequest translate(Http2Headers block, boolean hasBody) {
    CharSequence method = block.method();
    CharSequence path = block.path();
    if (method == null
        || HttpHeaderValidationUtil.validateToken(method) >= 0
        || block.scheme() == null
        || block.contains(Http2Headers.PseudoHeaderName.PROTOCOL.value())
        || path == null
        || !isTarget(path)) {
      throw new IllegalArgumentException("malformed pseudo-header fields");
    }
    var request =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1, HttpMethod.valueOf(method.toString()), path.toString());
    HttpHeaders headers = request.headers();
    for (Map.Entry<CharSequence, CharSequence> field : block) {
      if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(field.getKey())) {
        add(headers, field.getKey(), field.getValue());
      }
    }
    CharSequence authority = block.authority();
    if (authority != null && !headers.contains(HttpHeaderNames.HOST, authority, true)) {
      add(headers, HttpHeaderNames.HOST, authority); // two different hosts are refused later
    } else if (!headers.contains(HttpHeaderNames.HOST)) {
      add(headers, HttpHeaderNames.HOST, ""); // the health checks of HAProxy name no host
    }
    if (hasBody && !HttpUtil.isContentLengthSet(request)) {
      HttpUtil.setTransferEncodingChunked(request, true);
    }
    return request;
  }

  private static void add(HttpHeaders headers, CharSequence name, CharSequence value) {
    if (headers.size() == HttpLimits.HEADER_FIELDS) {
      throw new TooLongHttpHeaderException("too many header fields");
    }
    headers.add(name, withoutBlanks(AsciiString.of(value)).toString());
  }

  private static boolean isTarget(CharSequence path) {
    for (int i = 0; i < path.length(); i++) {
      if (path.charAt(i) <= ' ' || path.charAt(i) == 0x7f) {
        return false;
      }
    }
    return !path.isEmpty() && (path.charAt(0) == '/' || "*".contentEquals(path));
  }

  /// Returns the block for the head of a response, without the fields that concern a connection of
  /// HTTP/1, which `http_config.response_headers` may contain.
  static Http2Headers response(int status, HeaderLines head) {
    var text = new AsciiString(Arrays.copyOf(head.bytes(), head.length()), false);
    Http2Headers block = new DefaultHttp2Headers(false);
    block.status(HttpResponseStatus.valueOf(status).codeAsText());
    int start = text.indexOf('\n', 0) + 1;
    for (int end = text.indexOf('\r', start); end > start; end = text.indexOf('\r', start)) {
      int colon = text.indexOf(':', start);
      AsciiString name = text.subSequence(start, colon, false).toLowerCase();
      if (!name.isEmpty() && !HttpHeaderValidationUtil.isConnectionHeader(name, false)) {
        block.add(name, withoutBlanks(text.subSequence(colon + 1, end, false)));
      }
      start = end + 2;
    }
    return block;
  }

  private static AsciiString withoutBlanks(AsciiString value) {
    int start = 0;
    int end = value.length();
    while (start < end && isBlank(value.charAt(start))) {
      start++;
    }
    while (start < end && isBlank(value.charAt(end - 1))) {
      end--;
    }
    return value.subSequence(start, end, false);
  }

  private static boolean isBlank(char c) {
    return c == ' ' || c == '\t';
  }
}
