package org.consulkv.http.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.Response.HeaderName;
import org.consulkv.net.Ascii;

/// Names and lines of the headers in Consul's responses.
public final class Headers {
  /// The request header with the token.
  public static final AsciiString TOKEN = AsciiString.cached("X-Consul-Token");

  /// The request header that asks for [#TIMELINE].
  public static final AsciiString WANTS_TIMELINE = AsciiString.cached("X-Consul-Timeline");

  /// Names the cluster and restore to which the index of a read belongs.
  public static final HeaderName TIMELINE = HeaderName.of("X-Consul-Timeline");

  public static final HeaderName KNOWN_LEADER = HeaderName.of("X-Consul-Knownleader");
  public static final HeaderName LAST_CONTACT = HeaderName.of("X-Consul-Lastcontact");
  public static final HeaderName CONSISTENCY = HeaderName.of("X-Consul-Effective-Consistency");

  /// Set if the caller sent a token and entries that it may not read were removed from the result.
  public static final HeaderName FILTERED = HeaderName.of("X-Consul-Results-Filtered-By-Acls");

  /// Set if a lookup has ignored failing checks, because too few instances or keys pass.
  public static final HeaderName BELOW_THRESHOLD = HeaderName.of("X-Consul-Below-Threshold");

  public static final HeaderName FENCE = HeaderName.of("X-Consul-Fence");
  public static final HeaderName NEXT_SESSION = HeaderName.of("X-Consul-Next-Session");
  private static final HeaderName FAIR_LOCKS = HeaderName.of("X-Consul-Fair-Locks");
  public static final HeaderName IGNORED_PARAMETERS = HeaderName.of("X-Consul-Ignored-Parameters");
  public static final HeaderName RETRY_AFTER = HeaderName.of("Retry-After");
  public static final HeaderName ALLOW = HeaderName.of("Allow");
  public static final HeaderName CONTENT_HASH = HeaderName.of("X-Consul-Contenthash");
  public static final HeaderName REASON = HeaderName.of("X-Consul-Reason");

  /// Marks the response to a request for an agentless instance.
  public static final HeaderName AGENTLESS = HeaderName.of("X-Consul-Agentless");

  /// Reports a problem with a request that has succeeded.
  public static final HeaderName WARNING = HeaderName.of("X-Consul-Warning");

  /// The cause of each [#WARNING] about a policy, in the same order.
  public static final HeaderName WARNING_KIND = HeaderName.of("X-Consul-Warning-Kind");

  public static final HeaderName LOCATION = HeaderName.of("Location");

  public static final byte[] JSON = line("Content-Type: application/json");
  public static final byte[] PLAIN_TEXT = line("Content-Type: text/plain; charset=utf-8");
  public static final byte[] QUERY_BACKEND = line("X-Consul-Query-Backend: blocking-query");
  public static final byte[] LEADER_IS_HERE =
      lines("X-Consul-Knownleader: true", "X-Consul-Lastcontact: 0");

  /// The headers of a response from Consul's streaming backend.
  public static final byte[] STREAMED =
      lines(
          "X-Consul-Knownleader: false",
          "X-Consul-Lastcontact: 0",
          "X-Consul-Query-Backend: streaming");

  /// Set if `translate_wan_addrs` is enabled.
  static final byte[] TRANSLATED = line("X-Consul-Translate-Addresses: true");

  /// Keeps browsers from executing a raw value as a page of this origin.
  public static final byte[] RAW_VALUE =
      lines(
          "Content-Type: text/plain",
          "X-Content-Type-Options: nosniff",
          "Content-Security-Policy: sandbox");

  private Headers() {}

  /// The header lines of a page of JSON results that is not the last one.
  public static byte[] jsonWithCursor(String cursor) {
    return lines("Content-Type: application/json", "X-Consul-Next-Cursor: " + cursor);
  }

  static byte[] line(String text) {
    return lines(text);
  }

  private static byte[] lines(String... texts) {
    return (String.join("\r\n", texts) + "\r\n").getBytes(ISO_8859_1);
  }

  /// The token in `X-Consul-Token`, or else the bearer token; empty if there is none.
  static String token(HttpHeaders headers) {
    String given = headers.get(TOKEN, "");
    if (!given.isEmpty()) {
      return given;
    }
    String authorization = headers.get(HttpHeaderNames.AUTHORIZATION, "");
    return Ascii.startsWith(authorization, "Bearer ")
        ? authorization.substring(7).strip().split("\\s+", 2)[0]
        : "";
  }

  /// Tells a client whether the rules of fair locks have applied to its request.
  public static Response fairLocks(Response reply, boolean haveApplied) {
    if (haveApplied) {
      reply.header(FAIR_LOCKS, "true");
    }
    return reply;
  }
}
