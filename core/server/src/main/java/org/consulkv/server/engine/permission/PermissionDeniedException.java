package org.consulkv.server.engine.permission;

import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Ends a request because of a [Denial].
public final class PermissionDeniedException extends ApiException {
  /// @param accessor of the caller's token; empty if it is unknown
  PermissionDeniedException(Denial denial, String accessor) {
    super(denial.kind(), ErrorKind.FORBIDDEN, denial.message(accessor));
  }

  /// Whether a request failed for lack of a permission or of a valid token.
  public static boolean isDenial(Throwable failure) {
    return failure instanceof PermissionDeniedException
        || (failure instanceof ApiException error && error.kind() == ErrorKind.FORBIDDEN);
  }
}
