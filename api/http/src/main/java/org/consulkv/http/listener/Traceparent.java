package org.consulkv.http.listener;

import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.consulkv.ports.RequestTrace;

/// The header `traceparent` of W3C Trace Context, whose trace ID becomes the ID of a request.
public final class Traceparent {
  public static final String NAME = "traceparent";

  /// Version, trace ID, parent ID and flags. Only versions after 00 may have further fields.
  private static final Pattern VALID =
      Pattern.compile(
          "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-.*)?");

  private Traceparent() {}

  /// Starts the trace of a request. It gets a random ID unless it has exactly one header, and that
  /// is valid. The ID is kept as numbers, so no text of the client can reach a log this way.
  public static RequestTrace start(List<String> headers) {
    boolean isGiven = headers.size() == 1 && VALID.matcher(headers.getFirst()).matches();
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return new RequestTrace(
        isGiven ? HexFormat.fromHexDigitsToLong(headers.getFirst(), 3, 19) : random.nextLong(),
        isGiven ? HexFormat.fromHexDigitsToLong(headers.getFirst(), 19, 35) : random.nextLong(),
        RequestTrace.Phase.QUEUE,
        RequestTrace.nowNanos());
  }

  /// The header that passes the ID to the next agent. Agents ignore the parent ID and the flags.
  public static String of(RequestTrace trace) {
    return "00-" + trace.id() + "-0000000000000001-00";
  }
}
