package org.consulkv.http.listener;

import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.consulkv.ports.RequestTrace;

/// The header `traceparent` of W3C Trace Context, whose trace ID becomes the ID of a request.
public final class Traceparent {
  public static final String NAME = "traceparent";

  /// Version, trace ID, parent ID and flags, with a zero for each hexadecimal digit.
  private static final String LAYOUT = "00-00000000000000000000000000000000-0000000000000000-00";

  private Traceparent() {}

  /// Starts the trace of a request. It gets a random ID unless it has exactly one header, and that
  /// is valid. The ID is kept as numbers, so no text of the client can reach a log this way.
  public static RequestTrace start(List<String> headers) {
    boolean isGiven = headers.size() == 1 && isValid(headers.getFirst());
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return new RequestTrace(
        isGiven ? HexFormat.fromHexDigitsToLong(headers.getFirst(), 3, 19) : random.nextLong(),
        isGiven ? HexFormat.fromHexDigitsToLong(headers.getFirst(), 19, 35) : random.nextLong(),
        RequestTrace.Phase.QUEUE,
        RequestTrace.nowNanos());
  }

  /// Every forwarded request has the header, so this avoids a regular expression.
  private static boolean isValid(String header) {
    int end = LAYOUT.length();
    if (header.length() < end) {
      return false;
    }
    for (int i = 0; i < end; i++) {
      if ((LAYOUT.charAt(i) == '-' ? "-" : "0123456789abcdef").indexOf(header.charAt(i)) < 0) {
        return false;
      }
    }
    // Only versions after 00 may have further fields, and no ID may be zero.
    return (header.length() == end || (header.charAt(end) == '-' && !header.startsWith("00")))
        && !header.startsWith("ff")
        && !header.regionMatches(3, LAYOUT, 3, 32)
        && !header.regionMatches(36, LAYOUT, 36, 16);
  }

  /// The header that passes the ID to the next agent. Agents ignore the parent ID and the flags.
  public static String of(RequestTrace trace) {
    return "00-" + trace.id() + "-0000000000000001-00";
  }
}
