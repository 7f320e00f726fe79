package org.consulkv.net;

import java.security.cert.CertificateException;

/// A peer's certificate that is not accepted. The message has the wording of Go's `x509` package,
/// which users know from Consul.
public final class CertificateRefusal extends CertificateException {
  /// Why the certificate was refused, as far as callers distinguish the causes.
  public enum Reason {
    /// It, or one of its issuers, has expired or is not valid yet.
    EXPIRED,
    /// It is not valid for the host.
    WRONG_NAME,
    /// Any other cause, such as an unknown authority.
    UNTRUSTED
  }

  private final Reason reason;

  public CertificateRefusal(Reason reason, String problem) {
    super("x509: " + problem);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
