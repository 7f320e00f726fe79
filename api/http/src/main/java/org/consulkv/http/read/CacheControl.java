package org.consulkv.http.read;

import java.time.Duration;
import java.util.Optional;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.text.GoNumberParser;

/// The directives of a request's `Cache-Control` header.
///
/// @param mustRevalidate whether cached responses are not acceptable
/// @param maxAge oldest acceptable response
/// @param staleIfError oldest acceptable response if no newer one is available
public record CacheControl(
    boolean mustRevalidate, Optional<Duration> maxAge, Optional<Duration> staleIfError) {
  private static final int DIRECTIVES = 16;
  static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

  /// @throws ApiException if the header is malformed
  public static CacheControl of(String header) {
    boolean mustRevalidate = false;
    Optional<Duration> maxAge = Optional.empty();
    Optional<Duration> staleIfError = Optional.empty();
    for (String directive : header.strip().split("[,\\s]+", DIRECTIVES)) {
      String[] parts = directive.split("=", 2);
      switch (parts[0]) {
        case "must-revalidate" -> mustRevalidate = true;
        case "max-age" -> maxAge = Optional.of(seconds(parts));
        case "stale-if-error" -> staleIfError = Optional.of(seconds(parts));
        default -> {} // other directives are ignored
      }
    }
    return new CacheControl(
        mustRevalidate || maxAge.filter(Duration::isZero).isPresent(), maxAge, staleIfError);
  }

  /// The oldest acceptable response if no newer one is available; negative if none is acceptable.
  public Duration oldest() {
    return staleIfError.filter(most -> most.compareTo(fresh()) > 0).orElse(fresh());
  }

  /// The oldest acceptable response while a newer one is available; negative if none is.
  Duration fresh() {
    return mustRevalidate ? Duration.ofNanos(-1) : maxAge.orElse(FOREVER);
  }

  private static Duration seconds(String[] parts) {
    String text = parts.length == 2 ? parts[1] : "";
    if (text.isEmpty() || !GoNumberParser.isUnsigned(text)) {
      throw ApiRequest.badRequest("Invalid Cache-Control header.");
    }
    long seconds = GoNumberParser.unsigned("Cache-Control", text);
    return Duration.ofSeconds(seconds < 0 ? Long.MAX_VALUE : seconds);
  }
}
