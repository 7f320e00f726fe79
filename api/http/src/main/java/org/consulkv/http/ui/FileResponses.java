package org.consulkv.http.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.UnaryOperator;
import org.consulkv.http.listener.Response;
import org.consulkv.net.Ascii;

/// Responses with a file. Browsers revalidate it at every use, so an upgrade takes effect at once.
final class FileResponses {
  private static final Response.HeaderName ETAG = Response.HeaderName.of("ETag");
  private static final byte[] HEADERS =
      "Cache-Control: no-cache\r\nX-Content-Type-Options: nosniff\r\n".getBytes(UTF_8);

  private FileResponses() {}

  /// @param version changes whenever the content does
  /// @param addBody not called if the client has this version
  static Response of(
      String name, String version, String ifNoneMatch, UnaryOperator<Response> addBody) {
    String tag = "\"" + version + "\"";
    Response reply =
        ifNoneMatch.contains(tag)
            ? Response.of(304)
            : addBody.apply(Response.of(200).header(Response.CONTENT_TYPE, contentType(name)));
    return reply.header(ETAG, "W/" + tag).headerLines(HEADERS);
  }

  private static String contentType(String name) {
    return switch (Ascii.lower(name.substring(name.lastIndexOf('.') + 1))) {
      case "html" -> "text/html; charset=utf-8";
      case "js", "mjs" -> "text/javascript; charset=utf-8";
      case "css" -> "text/css; charset=utf-8";
      case "txt" -> "text/plain; charset=utf-8";
      case "json", "map" -> "application/json";
      case "wasm" -> "application/wasm";
      case "svg" -> "image/svg+xml";
      case "png" -> "image/png";
      case "jpg", "jpeg" -> "image/jpeg";
      case "gif" -> "image/gif";
      case "webp" -> "image/webp";
      case "ico" -> "image/x-icon";
      case "woff" -> "font/woff";
      case "woff2" -> "font/woff2";
      default -> "application/octet-stream";
    };
  }
}
