package org.consulkv.server.engine.log;

import org.consulkv.server.engine.error.ApiException;

/// The error that a write has had, as the answer to an inquiry about it. Any other error of an
/// inquiry, such as a limit or a token that has since been deleted, says nothing about the write.
public final class ReplayedException extends ApiException {
  public ReplayedException(ApiException original) {
    super(original.kind(), original.reportedKind(), String.valueOf(original.getMessage()));
  }
}
