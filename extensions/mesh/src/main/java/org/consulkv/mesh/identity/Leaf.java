package org.consulkv.mesh.identity;

import java.time.Instant;
import org.consulkv.mesh.ca.CaClient;
import org.consulkv.mesh.ca.PublicCertificate;

/// The certificate of a service with its private key.
///
/// @param certificate the first of the chain
/// @param privateKey in PEM
/// @param index for blocking queries. Signing writes nothing to the log, so it is the time of issue
///   in milliseconds, which also differs across restarts of the agent.
public record Leaf(
    CaClient.Signed signed, PublicCertificate certificate, String privateKey, long index) {
  Leaf(CaClient.Signed signed, String privateKey, long index) {
    this(signed, PublicCertificate.of(signed.chain().getFirst()), privateKey, index);
  }

  public String serialNumber() {
    return certificate.serialNumber();
  }

  public Instant validAfter() {
    return certificate.notBefore();
  }

  public Instant validBefore() {
    return certificate.notAfter();
  }

  /// Omits the private key.
  @Override
  public String toString() {
    return "Leaf[" + signed.uri() + ", serialNumber=" + serialNumber() + "]";
  }
}
