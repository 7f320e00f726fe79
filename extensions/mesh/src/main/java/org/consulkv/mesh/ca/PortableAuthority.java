package org.consulkv.mesh.ca;

import static org.consulkv.mesh.ca.CaSettings.require;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.net.Ascii;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.pki.KeyPairs;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCa.Signer;

/// The authority for services as HashiCorp Consul stores it: with its key in plain text, and with
/// the times at which roots were replaced. Certificates and the key are in PEM.
///
/// @param clusterId the first label of the trust domain
/// @param roots the first is the active one
/// @param intermediates of the active root; in a secondary datacenter, the signer is the last
/// @param signer the certificate of the key: the active root, or an intermediate
public record PortableAuthority(
    String clusterId,
    Fields config,
    List<Root> roots,
    List<String> intermediates,
    String signer,
    String privateKey) {
  private static final String SUFFIX = ".consul";

  public PortableAuthority {
    roots = List.copyOf(roots);
    intermediates = List.copyOf(intermediates);
  }

  /// @param replacedAt empty for the active root, and if the time is unknown
  public record Root(String certificate, Optional<Instant> replacedAt) {}

  /// Converts a stored authority. Its configuration lacks the settings that describe the root.
  ///
  /// @return empty if the key cannot be decrypted
  public static Optional<PortableAuthority> of(ServiceCa ca, KeyEncryption encryption) {
    Signer signer = ca.signer();
    var settings = new CaSettings(ca.config());
    try {
      if (!encryption.canDecrypt(signer.encryptionKeyId())) {
        return Optional.empty();
      }
      var keys =
          new KeyPair(
              Issuer.parse(signer.certificate()).getPublicKey(),
              CaChanges.privateKey(signer, encryption));
      return Optional.of(
          new PortableAuthority(
              ca.trustDomain().replace(SUFFIX, ""),
              settings.withoutRoot(),
              ca.roots().stream().map(root -> portable(root, settings)).toList(),
              signer.chain().reversed(),
              signer.certificate(),
              KeyPairs.type(keys.getPublic()).equals("ec")
                  ? KeyPairs.sec1Pem(keys)
                  : Issuer.pem(keys.getPrivate())));
    } catch (GeneralSecurityException e) {
      throw new ApiException(
          ErrorKind.INTERNAL, "cannot read the certificate authority: " + e.getMessage(), e);
    }
  }

  private static Root portable(ServiceCa.Root root, CaSettings settings) {
    return new Root(
        root.certificate(),
        Optional.of(root.trustedUntilMillis())
            .filter(until -> until != 0)
            .map(until -> Instant.ofEpochMilli(until).minus(settings.replacedRootTtl())));
  }

  /// Whether the key belongs to an intermediate, as in a secondary datacenter.
  public boolean isSecondary() {
    return !signer.equals(roots.getFirst().certificate());
  }

  /// Validates the authority, and converts it to the stored form.
  ///
  /// @throws ApiException if a setting is invalid, or the parts do not belong together
  /// @throws GeneralSecurityException if a certificate is malformed or has an unsupported key
  public ServiceCa stored(KeyEncryption encryption, long createIndex, long modifyIndex)
      throws GeneralSecurityException {
    require(CaSettings.isClusterId(clusterId), "ClusterID must be a UUID");
    CaSettings settings = CaSettings.ofKey(config, privateKey, isSecondary());
    KeyPair keys = settings.keys().orElseThrow();
    X509Certificate certificate = Issuer.parse(signer);
    require(
        keys.getPublic().equals(certificate.getPublicKey()),
        "the private key does not belong to the certificate");
    require(
        !isSecondary()
            || Issuer.hasIssued(Issuer.parse(roots.getFirst().certificate()), certificate),
        "the active root has not signed the intermediate certificate");
    for (String intermediate : intermediates) {
      X509Certificate _ = Issuer.parse(intermediate);
    }
    List<ServiceCa.Root> trusted = new ArrayList<>();
    for (Root root : roots) {
      X509Certificate parsed = Issuer.parse(root.certificate());
      KeyPairs.requireSupported(parsed.getPublicKey());
      Instant until =
          root.replacedAt()
              .map(time -> time.plus(settings.replacedRootTtl()))
              .filter(time -> time.isBefore(parsed.getNotAfter().toInstant()))
              .orElse(parsed.getNotAfter().toInstant());
      trusted.add(
          new ServiceCa.Root(
              root.certificate(),
              trusted.isEmpty() ? 0 : Math.max(1, until.getEpochSecond()) * 1000));
    }
    return new ServiceCa(
        Ascii.lower(clusterId) + SUFFIX,
        isSecondary() ? settings.storedInSecondary() : settings.stored(),
        trusted,
        CaChanges.signer(signer, intermediates.reversed(), keys.getPrivate(), encryption),
        createIndex,
        modifyIndex);
  }

  /// Omits the private key.
  @Override
  public String toString() {
    return "PortableAuthority[" + clusterId + "]";
  }
}
