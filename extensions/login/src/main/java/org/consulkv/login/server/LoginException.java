package org.consulkv.login.server;

/// Thrown if credentials are refused. The message may be shown to the caller.
final class LoginException extends Exception {
  LoginException(String reason) {
    super(reason);
  }
}
