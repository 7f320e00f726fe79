package org.consulkv.http.route;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.consulkv.base.file.FileErrors;
import org.consulkv.http.listener.ErrorHeaders.Effect;
import org.consulkv.http.listener.Response;
import org.consulkv.ports.LogException;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.OverloadException;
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
    addHeaders(reply, error, Progress.NOT_STARTED);
    return reply;
  }

  /// How far a request had come when it failed.
  public enum Progress {
    /// It is a read.
    READ_ONLY,
    /// It has not reached its endpoint on this agent.
    NOT_STARTED,
    /// It has reached an endpoint whose only effect is one command.
    STARTED_ATOMIC,
    /// It has reached another endpoint.
    STARTED,
    /// One of its steps has changed something.
    CHANGED;

    static Progress of(ApiRequest request, boolean isAdmitted, boolean hasChanged) {
      if (!request.isWrite()) {
        return READ_ONLY;
      } else if (hasChanged) {
        return CHANGED;
      } else if (!isAdmitted) {
        return NOT_STARTED;
      }
      return request.route().has(Route.Trait.RETRYABLE) ? STARTED_ATOMIC : STARTED;
    }
  }

  /// Decides whether a request may have had an effect. If that is unknown, it may.
  ///
  /// | kind                               | not started, or atomic | started | changed |
  /// | ---------------------------------- | ---------------------- | ------- | ------- |
  /// | a precondition has failed          | none                   | none    | unknown |
  /// | `OVERLOADED`, `STORAGE`, `REFUSED` | none                   | unknown | unknown |
  /// | a result was lost, or a bug        | unknown                | unknown | unknown |
  ///
  /// An endpoint tests its preconditions before its first change. These include its admission, and
  /// a leader, because the gateway repeats an action that has found none. The kinds of the second
  /// row also occur in the middle of work: in a write to the data directory, a change of the
  /// keyring or a restore. If the transport has reported one, it may stand for a bug of the other
  /// agent.
  static Effect effect(ApiException error, Progress progress) {
    boolean isHarmless =
        switch (error.kind()) {
          case UNKNOWN_OUTCOME, UNREACHABLE, INTERNAL -> false;
          case OVERLOADED, STORAGE, REFUSED ->
              error instanceof OverloadException
                  || (progress != Progress.STARTED && !(error.getCause() instanceof RpcException));
          case BAD_REQUEST,
              FORBIDDEN,
              NOT_FOUND,
              GONE,
              CONFLICT,
              TOO_LARGE,
              TOO_MANY_REQUESTS,
              NO_SERVER,
              NO_LEADER,
              EXCLUDED,
              UNKNOWN_TOKEN,
              UNVERIFIED_TOKEN,
              BEFORE_ACCESS,
              BLOCKED,
              ACL_DISABLED,
              DISABLED,
              UPGRADE_PENDING,
              TLS_REQUIRED,
              TOO_MANY_CONNECTIONS,
              LOCKED,
              NO_UNDO,
              MISDIRECTED,
              UNHEALTHY ->
              true;
        };
    return progress == Progress.READ_ONLY || (isHarmless && progress != Progress.CHANGED)
        ? Effect.NONE
        : Effect.UNKNOWN;
  }

  /// Adds the headers of an error.
  static void addHeaders(Response reply, ApiException error, Progress progress) {
    reply.error(error.reportedKind(), effect(error, progress));
    // Limits count per second, and a caller's share is free again when its own requests have ended.
    if (error.kind() == ErrorKind.TOO_MANY_REQUESTS || error instanceof OverloadException) {
      reply.header(Headers.RETRY_AFTER, 1);
    }
  }

  /// The HTTP status of each kind of error.
  public static int status(ErrorKind kind) {
    return switch (kind) {
      case BAD_REQUEST, DISABLED, UPGRADE_PENDING, TLS_REQUIRED -> 400;
      case ACL_DISABLED -> 401;
      case FORBIDDEN, UNKNOWN_TOKEN, UNVERIFIED_TOKEN, BEFORE_ACCESS, BLOCKED -> 403;
      case NOT_FOUND -> 404;
      case CONFLICT, LOCKED, NO_UNDO -> 409;
      case MISDIRECTED -> 421;
      case GONE -> 410;
      case TOO_LARGE -> 413;
      case TOO_MANY_REQUESTS, TOO_MANY_CONNECTIONS -> 429;
      case EXCLUDED -> 501;
      case OVERLOADED, UNREACHABLE, UNHEALTHY -> 503;
      case NO_SERVER, NO_LEADER, STORAGE, UNKNOWN_OUTCOME, REFUSED, INTERNAL -> 500;
    };
  }
}
