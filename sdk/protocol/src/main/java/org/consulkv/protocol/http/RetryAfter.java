package org.consulkv.protocol.http;

import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.consulkv.net.RequestedPause;

/// Recognizes the refusals of a rate limit or an overload, and reads the pause that they ask for.
public final class RetryAfter {
  /// Consul sends no `Retry-After`.
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  /// The routes for health also use status 429 for their result, but without `Retry-After`.
  private static final String HEALTH =
      "/v1/(agent/health/.*|operator/autopilot/(health|state)(\\?.*)?)";

  /// A consistent read of keys has these with status 500.
  private static final String REFUSAL_KINDS = "overloaded|too-many-requests";

  private RetryAfter() {}

  /// Returns the least pause after a refusal, and zero for any other response.
  public static Duration of(String path, int status, UnaryOperator<String> headers) {
    if (status != 429 && status != 500 && status != 503) {
      return Duration.ZERO;
    }
    String header = headers.apply("Retry-After");
    boolean isRefusal =
        status == 429
            ? !header.isEmpty() || !path.matches(HEALTH)
            : !header.isEmpty() && headers.apply(FailureKind.HEADER).matches(REFUSAL_KINDS);
    if (!isRefusal) {
      return Duration.ZERO;
    }
    return header.isEmpty() ? MIN_PAUSE : RequestedPause.of(headers, Instant.now());
  }
}
