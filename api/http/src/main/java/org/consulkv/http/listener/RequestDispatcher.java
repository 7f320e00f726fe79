package org.consulkv.http.listener;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Iterator;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// Selects the handler of a request from its head, and decides how its body is read.
final class RequestDispatcher {
  private RequestDispatcher() {}

  /// @param headBytes length of the request line and headers
  /// @param memory counts the request's memory if its head is long
  static ClientExchange open(
      ExchangeChannel connection,
      RequestHandlers application,
      HttpRequest request,
      int headBytes,
      MemoryBudget.@Nullable Transfer memory) {
    RequestHandler handler = handlerFor(connection, application, request);
    ClientExchange exchange =
        new ClientExchange(connection, application, request, handler, headBytes, memory);
    prepareBody(connection, exchange, request);
    return exchange;
  }

  private static void prepareBody(
      ExchangeChannel connection, ClientExchange exchange, HttpRequest request) {
    RequestHandler handler = exchange.handler();
    if (handler instanceof ProtocolError) {
      return;
    }
    if (handler.streamsBody()) {
      exchange.streamedBody(
          new BodyStream(
              connection.channel(), connection::updateReading, HttpLimits.STALLED_CLIENT));
    } else if (HttpUtil.isContentLengthSet(request)
        || HttpUtil.isTransferEncodingChunked(request)) {
      long declared = HttpUtil.getContentLength(request, -1L);
      exchange.buffer(new BodyBuffer(handler.bodyLimit(), declared));
    }
  }

  private static RequestHandler handlerFor(
      ExchangeChannel connection, RequestHandlers application, HttpRequest request) {
    if (request.decoderResult().isFailure()) {
      return ProtocolError.unreadable(request.decoderResult().cause());
    }
    if (!ProtocolError.versionKnown(request)) {
      return ProtocolError.UNSUPPORTED_VERSION;
    }
    if (hasUnknownExpectation(request)) {
      return ProtocolError.EXPECTATION_FAILED;
    }
    if (request.method().equals(HttpMethod.OPTIONS) && request.uri().equals("*")) {
      return ProtocolError.NO_RESOURCE;
    }
    ProtocolError refusal = refusalOfHost(request);
    return refusal != null ? refusal : application.openOn(connection.socket(), request);
  }

  /// Refuses a missing, malformed or repeated `Host` header. If a proxy and this server chose
  /// different ones of two hosts, requests could be smuggled past the proxy's rules.
  private static @Nullable ProtocolError refusalOfHost(HttpRequest request) {
    Iterator<? extends CharSequence> hosts =
        request.headers().valueCharSequenceIterator(HttpHeaderNames.HOST);
    if (!hosts.hasNext()) {
      return request.protocolVersion().minorVersion() > 0 ? ProtocolError.MISSING_HOST : null;
    }
    CharSequence host = hosts.next();
    if (hosts.hasNext()) {
      return ProtocolError.TOO_MANY_HOSTS;
    }
    return isHost(host) ? null : ProtocolError.MALFORMED_HOST;
  }

  /// Whether all characters are allowed in `host` and `port` of RFC 3986.
  private static boolean isHost(CharSequence text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!Ascii.isLetterOrDigit(c) && "-._~:[]%!$&'()*+,;=".indexOf(c) < 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasUnknownExpectation(HttpRequest request) {
    String expectation = request.headers().get(HttpHeaderNames.EXPECT, "");
    return !expectation.isEmpty()
        && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expectation);
  }
}
