package org.consulkv.http.forward;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.Splitter;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.server.engine.log.WriteAttempt;

/// A request that one agent forwards to another.
///
/// @param target path and query as the client sent them
/// @param headers those that endpoints read; names and values alternate
/// @param body empty if it exceeded the route's limit, or follows in a stream
/// @param bodyLength length of the body that the client sent
/// @param origin the agent and client that it came from, and how often it was forwarded
/// @param timeLeft how long the sender waits for the response; zero if it does not say
/// @param age how long a write or a blocking query has been on its way
public record ForwardedRequest(
    String method,
    String target,
    List<String> headers,
    Bytes body,
    long bodyLength,
    RequestOrigin origin,
    Optional<WriteAttempt> attempt,
    Duration timeLeft,
    Duration age) {
  public ForwardedRequest {
    headers = List.copyOf(headers);
  }

  /// A request that is no retryable write.
  public ForwardedRequest(
      String method,
      String target,
      List<String> headers,
      Bytes body,
      long bodyLength,
      RequestOrigin origin) {
    this(
        method,
        target,
        headers,
        body,
        bodyLength,
        origin,
        Optional.empty(),
        Duration.ZERO,
        Duration.ZERO);
  }

  /// The request for one call.
  ForwardedRequest on(RoutedCall.Hop hop, Duration present) {
    Optional<WriteAttempt> its = Optional.ofNullable(hop.attempt());
    return new ForwardedRequest(
        method, target, headers, body, bodyLength, origin, its, hop.timeout(), present);
  }

  ForwardedRequest withBody(Bytes other) {
    return new ForwardedRequest(method, target, headers, other, bodyLength, origin);
  }

  /// The same blocking query with another wait. Of two equal parameters, the first one counts.
  ForwardedRequest waiting(Duration wait) {
    String[] parts = target.split("\\?", 2);
    String changed = parts[0] + "?wait=" + Math.max(1, wait.toMillis()) + "ms&" + parts[1];
    return new ForwardedRequest(method, changed, headers, body, bodyLength, origin);
  }

  /// The path and query without the parameters of a blocking query.
  static String withoutWaiting(String target) {
    int query = target.indexOf('?') + 1;
    if (query == 0) {
      return target;
    }
    var kept = new StringJoiner("&", target.substring(0, query), "");
    for (String part : Splitter.split(target.substring(query), '&')) {
      if (!part.isEmpty() && !part.matches("(index|wait)(=.*)?")) {
        kept.add(part);
      }
    }
    return kept.toString();
  }
}
