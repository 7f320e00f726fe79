package org.consulkv.node.connect;

import java.time.Instant;
import org.consulkv.server.connect.CaClient;

/// The certificate of a service with its private key.
///
/// @param privateKey in PEM
/// @param index for blocking queries. Signing writes nothing to the log, so it is the time of issue
///   in milliseconds, which also differs across restarts of the agent.
public record Leaf(CaClient.Signed signed, String privateKey, long index) {
  public String serialNumber() {
    return signed.summary().serialNumber();
  }

  public Instant validAfter() {
    return signed.summary().notBefore();
  }

  public Instant validBefore() {
    return signed.summary().notAfter();
  }

  /// Omits the private key.
  @Override
  public String toString() {
    return "Leaf[" + signed.uri() + ", serialNumber=" + serialNumber() + "]";
  }
}
