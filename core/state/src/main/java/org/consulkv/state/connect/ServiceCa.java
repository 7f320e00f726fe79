package org.consulkv.state.connect;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// The certificate authority for services, as one datacenter stores it. Certificates are in PEM.
///
/// @param trustDomain the host of all SPIFFE ids
/// @param config as the API returns it; never contains a private key
/// @param roots the trusted roots; the first is the active one
public record ServiceCa(
    String trustDomain,
    Fields config,
    List<Root> roots,
    Signer signer,
    long createIndex,
    long modifyIndex) {
  public ServiceCa {
    roots = List.copyOf(roots);
    if (roots.isEmpty()) {
      throw new IllegalArgumentException("a certificate authority needs a root");
    }
  }

  /// @param trustedUntilMillis when a replaced root is removed, since the epoch; 0 if it is active
  public record Root(String certificate, long trustedUntilMillis) {}

  /// The authority that signs leaf certificates: the active root, or an intermediate in a secondary
  /// datacenter.
  ///
  /// @param chain the certificates that a service presents after its own
  /// @param privateKey in PKCS #8, encrypted unless `encryptionKeyId` is empty
  public record Signer(
      String certificate, List<String> chain, Bytes privateKey, String encryptionKeyId) {
    public Signer {
      chain = List.copyOf(chain);
    }

    /// Omits the private key.
    @Override
    public String toString() {
      return "Signer[encryptionKeyId=" + encryptionKeyId + "]";
    }
  }

  public String activeRoot() {
    return roots.getFirst().certificate();
  }

  public ServiceCa withConfig(Fields other) {
    return new ServiceCa(trustDomain, other, roots, signer, createIndex, modifyIndex);
  }

  public ServiceCa withRoots(String domain, List<Root> others) {
    return new ServiceCa(domain, config, others, signer, createIndex, modifyIndex);
  }

  public ServiceCa withSigner(Signer other) {
    return new ServiceCa(trustDomain, config, roots, other, createIndex, modifyIndex);
  }

  /// Returns the public part: the certificates, without the key and the configuration.
  public ServiceCa publicPart() {
    return withConfig(Fields.NONE)
        .withSigner(new Signer(signer.certificate(), signer.chain(), Bytes.EMPTY, ""));
  }
}
