package org.consulkv.login.server;

/// Thrown if credentials are refused. The message may be shown to the caller.
final class LoginException extends Exception {
  private static final long serialVersionUID = 1L;

  LoginException(String reason) {
    super(reason);
  }
}
