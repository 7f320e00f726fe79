package org.consulkv.server.engine.error;

/// Refuses a request because its token does not exist, or has expired.
public final class UnknownTokenException extends ApiException {
  /// Clients of Consul search for this phrase.
  public static final String PHRASE = "ACL not found";

  public UnknownTokenException() {
    super(ErrorKind.FORBIDDEN, ErrorKind.UNKNOWN_TOKEN, PHRASE);
  }
}
