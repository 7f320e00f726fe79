package org.consulkv.server.engine.error;

/// Refuses a request because no server can check its token, and `acl.down_policy` grants nothing.
///
/// A caller without permissions would get empty lists instead, and take them for the truth.
public final class UnverifiedTokenException extends ApiException {
  public UnverifiedTokenException() {
    super(
        ErrorKind.FORBIDDEN,
        ErrorKind.UNVERIFIED_TOKEN,
        "Permission denied: no server can check the token now, so acl.down_policy applies");
  }
}
