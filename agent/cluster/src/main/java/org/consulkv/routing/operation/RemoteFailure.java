package org.consulkv.routing.operation;

import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.routing.router.OperationsCodec.Failure;
import org.consulkv.routing.router.OperationsCodec.OperationReply;
import org.consulkv.routing.router.OutageException;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.OverloadException;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnverifiedTokenException;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.view.Provenance;
import org.jspecify.annotations.Nullable;

/// Converts the error of an operation to its message in a reply, and back.
public final class RemoteFailure {
  private RemoteFailure() {}

  /// An unknown token, with the state in which a server has looked for it.
  static final class Revoked extends ApiException {
    final transient Provenance provenance;

    Revoked(Provenance provenance) {
      super(ErrorKind.FORBIDDEN, ErrorKind.UNKNOWN_TOKEN, UnknownTokenException.PHRASE);
      this.provenance = provenance;
    }
  }

  /// A missing permission, with the state and the permissions that a server has applied.
  static final class Denied extends ApiException {
    final transient Provenance provenance;

    Denied(ErrorKind kind, @Nullable String message, Provenance provenance) {
      super(kind, String.valueOf(message));
      this.provenance = provenance;
    }
  }

  /// An error that a server has reported about the operation, unlike those of the transport.
  static final class Reported extends ApiException {
    Reported(ErrorKind kind, String message) {
      super(kind, message);
    }
  }

  /// Whether another server has received an operation, and has reported this error about it.
  public static boolean isReported(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause instanceof Reported || cause instanceof OverloadException;
  }

  /// Returns the reply for an error that another server would report too.
  ///
  /// @throws RpcException for any other, so that the caller's `RetryLoop` decides what to try next
  static OperationReply toReply(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (cause instanceof Revoked revoked) {
      return reply(revoked.provenance, revoked, false);
    }
    if (cause instanceof UnverifiedTokenException) {
      throw new RpcException(Reason.NO_LEADER, String.valueOf(cause.getMessage()), cause);
    }
    if (cause instanceof ApiException error
        && (error.kind() != ErrorKind.NO_LEADER || RpcErrors.isOutage(error))
        && error.kind() != ErrorKind.UNKNOWN_OUTCOME) {
      return reply(
          error instanceof Denied denial ? denial.provenance : Provenance.NONE,
          error,
          RpcErrors.isOutage(error));
    }
    throw RpcErrors.toRpcException(cause);
  }

  private static OperationReply reply(Provenance provenance, ApiException error, boolean isOutage) {
    var failure =
        new Failure(
            error.kind().name(),
            String.valueOf(error.getMessage()),
            error instanceof Revoked,
            isOutage,
            RpcErrors.isUnknownDatacenter(error),
            error instanceof AttemptRefusedException refusal
                ? Optional.of(refusal.next())
                : Optional.empty(),
            error instanceof OverloadException);
    return new OperationReply(Bytes.EMPTY, 0, false, provenance, Optional.of(failure), "", 0);
  }

  static RuntimeException toException(Failure failure, Provenance provenance) {
    if (failure.refusedAttempt().isPresent()) {
      return new AttemptRefusedException(failure.refusedAttempt().get());
    }
    if (failure.unknownToken()) {
      return new Revoked(provenance);
    }
    if (failure.unknownDatacenter()) {
      return new OutageException.UnknownDatacenter();
    }
    ErrorKind kind =
        Stream.of(ErrorKind.values())
            .filter(known -> known.name().equals(failure.kind()))
            .findAny()
            .orElse(ErrorKind.REFUSED);
    if (failure.overload()) {
      return new OverloadException(kind, failure.message());
    }
    if (provenance.permissions() != 0) {
      return new Denied(kind, failure.message(), provenance);
    }
    return failure.outage()
        ? new OutageException(kind, failure.message(), null)
        : new Reported(kind, failure.message());
  }
}
