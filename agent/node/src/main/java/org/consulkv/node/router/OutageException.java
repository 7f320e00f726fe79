package org.consulkv.node.router;

import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Fails a call because no server could answer it, and not because one has refused it.

final class OutageException extends ApiException {
  OutageException(ErrorKind kind, String message, @Nullable Throwable cause) {
    super(kind, message);
    initCause(cause);
  }
}
