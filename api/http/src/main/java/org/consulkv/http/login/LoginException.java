package org.consulkv.http.login;

/// Credentials that are not accepted, with the reason in words that may be shown to who sent them.
final class LoginException extends Exception {
  private static final long serialVersionUID = 1L;

  LoginException(String reason) {
    super(reason);
  }
}
