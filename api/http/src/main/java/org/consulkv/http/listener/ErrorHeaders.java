package org.consulkv.http.listener;

import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.http.listener.Response.HeaderName;
import org.consulkv.server.engine.error.ErrorKind;

/// The two headers that describe an error to programs: its kind, and whether the request may have
/// had an effect. [Response] adds them to each response with status 400 or above that lacks them,
/// so a route names a kind only where [the status][#usualKind] suggests another one.
public final class ErrorHeaders {
  public static final String KIND = "X-Consul-Error-Kind";
  public static final String EFFECT = "X-Consul-Error-Effect";

  static final HeaderName KIND_NAME = HeaderName.of(KIND);

  /// Whether a request that has failed may have changed something.
  public enum Effect {
    /// It has changed nothing, and never will.
    NONE("none"),
    /// It may have changed something, or may still do so.
    UNKNOWN("unknown");

    private final String text;

    Effect(String text) {
      this.text = text;
    }
  }

  private ErrorHeaders() {}

  /// Both header lines, each with its line end.
  public static String lines(ErrorKind kind, Effect effect) {
    return KIND + ": " + kind.text() + "\r\n" + EFFECT + ": " + effect.text + "\r\n";
  }

  /// The lines for a response whose author has chosen only a status. Such a response is a refusal
  /// or a negative result, unless it reports a bug.
  static String usualLines(int status) {
    ErrorKind kind = usualKind(status);
    return lines(kind, kind == ErrorKind.INTERNAL ? Effect.UNKNOWN : Effect.NONE);
  }

  /// The kind of an error that has only a status.
  public static ErrorKind usualKind(int status) {
    return switch (status) {
      case 403 -> ErrorKind.FORBIDDEN;
      case 404 -> ErrorKind.NOT_FOUND;
      case 409 -> ErrorKind.CONFLICT;
      case 410 -> ErrorKind.GONE;
      case 413, 414, 431 -> ErrorKind.TOO_LARGE;
      case 429 -> ErrorKind.TOO_MANY_REQUESTS;
      case 501 -> ErrorKind.EXCLUDED;
      case 503 -> ErrorKind.OVERLOADED;
      case 505 -> ErrorKind.BAD_REQUEST;
      default -> status < 500 ? ErrorKind.BAD_REQUEST : ErrorKind.INTERNAL;
    };
  }

  static Optional<ErrorKind> parseKind(String text) {
    return Stream.of(ErrorKind.values()).filter(kind -> kind.text().equals(text)).findAny();
  }
}
