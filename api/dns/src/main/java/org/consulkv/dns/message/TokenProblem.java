package org.consulkv.dns.message;

import org.xbill.DNS.ExtendedErrorCodeOption;

/// A way in which the agent's token for DNS keeps a query from being answered. It follows from the
/// token and the kind of the query alone, so it reveals no name of the catalog or a policy.
public enum TokenProblem {
  RESTRICTED("DNS token may not read all nodes and services"),
  UNKNOWN("DNS token is unknown or has expired");

  private final String text;

  TokenProblem(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }

  /// The Extended DNS Error "Prohibited".
  ///
  /// @see "RFC 8914, 4.19"
  byte[] option() {
    return new ExtendedErrorCodeOption(ExtendedErrorCodeOption.PROHIBITED, text).toWire();
  }
}
