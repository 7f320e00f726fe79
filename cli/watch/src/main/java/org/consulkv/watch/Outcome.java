package org.consulkv.watch;

import java.time.Duration;

/// What has become of one message to a receiver.
///
/// @param error a text that everybody may see; empty if the message was accepted
/// @param pause the least time until the next message
public record Outcome(Kind kind, String error, Duration pause) {
  /// Slack permits one message in this time.
  private static final Duration CHAT_INTERVAL = Duration.ofSeconds(1);

  public enum Kind {
    ACCEPTED,
    /// The content may be the cause.
    REFUSED,
    /// The receiver asks for fewer requests.
    THROTTLED,
    /// The receiver answers, but would take no other message either.
    UNAVAILABLE,
    NO_ANSWER
  }

  public static Outcome accepted(boolean isForChat) {
    return new Outcome(Kind.ACCEPTED, "", isForChat ? CHAT_INTERVAL : Duration.ZERO);
  }

  public static Outcome failed(Kind kind, String error) {
    return new Outcome(kind, error, Duration.ZERO);
  }

  public static Outcome of(Answer answer, boolean isForChat) {
    if (answer.isAccepted()) {
      return accepted(isForChat);
    }
    Kind kind =
        switch (answer.status()) {
          case 429 -> Kind.THROTTLED;
          case 401, 404, 405, 407, 408, 410, 502, 503, 504 -> Kind.UNAVAILABLE;
          default -> answer.status() < 400 ? Kind.UNAVAILABLE : Kind.REFUSED;
        };
    return new Outcome(
        answer.retryAfter().isZero() ? kind : Kind.THROTTLED,
        "handler returned " + answer.describe(),
        answer.retryAfter());
  }

  /// Reads the result of a handler's last call.
  ///
  /// @param error what the handler has reported
  public static Outcome of(Watcher.WatchHandler handler, String error, boolean isForChat) {
    if (!(handler instanceof HttpHandler http)) {
      return handler.hasFailed() ? failed(Kind.REFUSED, error) : accepted(isForChat);
    }
    Answer answer = http.answer();
    // Some firewalls refuse a request by closing its connection.
    return answer != null
        ? of(answer, isForChat)
        : failed(http.wasDisconnected() ? Kind.REFUSED : Kind.NO_ANSWER, error);
  }

  public boolean isAccepted() {
    return kind == Kind.ACCEPTED;
  }
}
