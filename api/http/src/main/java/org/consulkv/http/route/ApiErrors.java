package org.consulkv.http.route;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.consulkv.base.file.FileErrors;
import org.consulkv.http.listener.Response;
import org.consulkv.ports.LogException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maps exceptions to error responses: a kind, its HTTP status, and a message for the client.
public final class ApiErrors {
  private static final Logger LOG = LoggerFactory.getLogger(ApiErrors.class);

  private ApiErrors() {}

  public static ApiException asApi(Throwable problem) {
    return switch (problem) {
      case ApiException known -> known;
      case CompletionException wrapped when wrapped.getCause() != null -> asApi(wrapped.getCause());
      case LogException log -> LogErrors.translate(log);
      case RuntimeException other
          when other.getCause() instanceof IOException disk && FileErrors.isOfDisk(disk) -> {
        LOG.error("HTTP request failed with a disk error", other);
        yield new ApiException(ErrorKind.STORAGE, describe(disk), other);
      }
      default -> {
        LOG.error("HTTP request failed with an unexpected error", problem);
        yield new ApiException(
            ErrorKind.INTERNAL, "internal error, see the log of the agent", problem);
      }
    };
  }

  /// Without the path, which is only for the log.
  private static String describe(IOException cause) {
    String reason =
        cause instanceof AccessDeniedException
            ? "Permission denied"
            : cause instanceof FileSystemException file ? file.getReason() : cause.getMessage();
    return "the agent cannot use its data directory: "
        + Objects.requireNonNullElse(reason, "see its log")
        + ". Free space or repair its disk, and repeat the request";
  }

  /// The response to a request that is refused before it reaches its route.
  public static Response response(Throwable problem) {
    ApiException error = asApi(problem);
    Response reply = Response.text(status(error.kind()), String.valueOf(error.getMessage()));
    addRetryAfter(reply, error);
    return reply;
  }

  /// Limits count per second, and a caller's share is free again when its own requests have ended.
  static void addRetryAfter(Response reply, ApiException error) {
    if (error.kind() == ErrorKind.TOO_MANY_REQUESTS) {
      reply.header(Headers.RETRY_AFTER, 1);
    }
  }

  /// The HTTP status of each kind of error.
  public static int status(ErrorKind kind) {
    return switch (kind) {
      case BAD_REQUEST -> 400;
      case FORBIDDEN -> 403;
      case NOT_FOUND -> 404;
      case CONFLICT -> 409;
      case GONE -> 410;
      case TOO_LARGE -> 413;
      case TOO_MANY_REQUESTS -> 429;
      case EXCLUDED -> 501;
      case OVERLOADED, UNREACHABLE -> 503;
      case NO_SERVER, NO_LEADER, STORAGE, UNKNOWN_OUTCOME, REFUSED, INTERNAL -> 500;
    };
  }
}
