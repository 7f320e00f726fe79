package org.consulkv.server.security.acl;

import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Denial;

/// Refuses a second bootstrap of access control.
public final class AlreadyBootstrappedException extends ApiException {
  private final long resetIndex;

  public AlreadyBootstrappedException(long resetIndex) {
    super(ErrorKind.FORBIDDEN, ErrorKind.CONFLICT, Denial.PHRASE + ": " + reason(resetIndex));
    this.resetIndex = resetIndex;
  }

  /// The message without the phrase of denials, which Consul's agents add themselves.
  public String reason() {
    return reason(resetIndex);
  }

  private static String reason(long resetIndex) {
    return "ACL bootstrap no longer allowed (reset index: " + resetIndex + ")";
  }
}
