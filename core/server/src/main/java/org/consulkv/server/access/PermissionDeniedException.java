package org.consulkv.server.access;

import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;

/// Ends a request because of a [Denial].
public final class PermissionDeniedException extends ApiException {
  /// @param accessor of the caller's token; empty if it is unknown
  PermissionDeniedException(Denial denial, String accessor) {
    super(denial.kind(), denial.message(accessor));
  }

  /// Whether a request failed for lack of a permission or of a valid token.
  public static boolean isDenial(Throwable failure) {
    return failure instanceof PermissionDeniedException
        || (failure instanceof ApiException error && error.kind() == ErrorKind.FORBIDDEN);
  }
}
