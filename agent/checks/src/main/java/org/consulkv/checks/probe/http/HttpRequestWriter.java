package org.consulkv.checks.probe.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.consulkv.checks.definition.HttpTarget;
import org.consulkv.checks.definition.Probe;
import org.consulkv.net.Ascii;
import org.consulkv.net.HttpProxy;
import org.consulkv.net.UserInfo;
import org.jspecify.annotations.Nullable;

/// Writes the request of an HTTP check. The target is sent as defined, even with characters that
/// HTTP libraries refuse to send.
final class HttpRequestWriter {
  private static final String HOST = "Host";
  private static final Set<String> CREDENTIALS = Set.of("authorization", "cookie", "host");
  private static final Set<String> METHODS_WITH_BODY = Set.of("POST", "PUT", "PATCH");

  private HttpRequestWriter() {}

  /// @param withBody whether to send the definition's body
  /// @param isOrigin whether the target is the defined one; targets of redirects do not receive
  ///   credentials
  /// @param forwarder the proxy that reads and forwards the request; null for none, or a tunnel
  /// @throws IllegalArgumentException if the method or a header is invalid
  static ByteBuf request(
      Probe probe,
      HttpTarget target,
      String method,
      boolean withBody,
      boolean isOrigin,
      @Nullable HttpProxy forwarder) {
    if (!method.matches("[A-Za-z0-9!#$%&'*+.^_`|~-]+")) {
      throw new IllegalArgumentException("net/http: invalid method \"" + method + "\"");
    }
    byte[] body = withBody ? probe.body().getBytes(StandardCharsets.UTF_8) : new byte[0];
    StringBuilder head = new StringBuilder();
    head.append(method).append(forwarder == null ? " " : " http://" + target.authority());
    head.append(target.pathAndQuery()).append(" HTTP/1.1\r\n");
    head.append(forwarder == null ? "" : forwarder.authorizationLine());
    HttpHeaders configured = configured(probe, isOrigin);
    String host = configured.get(HOST, "");
    append(head, HOST, host.isEmpty() ? target.authority() : host);
    configured.remove(HOST);
    own(target)
        .forEach(header -> {
          if (!configured.contains(header.getKey())) {
            append(head, header.getKey(), header.getValue());
          }
        });
    configured.forEach(header -> append(head, header.getKey(), header.getValue()));
    if (!configured.containsValue("Connection", "close", true)) {
      append(head, "Connection", "close");
    }
    if (body.length > 0 || METHODS_WITH_BODY.contains(method)) {
      head.append("Content-Length: ").append(body.length).append("\r\n");
    }
    head.append("\r\n");
    return Unpooled.wrappedBuffer(head.toString().getBytes(StandardCharsets.UTF_8), body);
  }

  private static void append(StringBuilder head, String name, String value) {
    head.append(name).append(": ").append(value).append("\r\n");
  }

  /// The headers that configured ones replace. Netty's constants for their names are in lower case,
  /// which some services do not recognize.
  private static HttpHeaders own(HttpTarget target) {
    HttpHeaders headers =
        new DefaultHttpHeaders()
            .add("User-Agent", "Consul Health Check")
            .add("Accept", "text/plain, text/*, */*");
    return target.userInfo().isEmpty()
        ? headers
        : headers.add("Authorization", UserInfo.basicAuthorization(target.userInfo()));
  }

  /// The headers of the definition, with their names as written.
  private static HttpHeaders configured(Probe probe, boolean isOrigin) {
    HttpHeaders headers = new DefaultHttpHeaders(); // validates names and values
    probe
        .header()
        .forEach((name, values) -> {
          if (isOrigin || !CREDENTIALS.contains(Ascii.lower(name))) {
            values.forEach(value -> headers.add(name, value.trim()));
          }
        });
    return headers.remove("Content-Length").remove("Transfer-Encoding");
  }
}
