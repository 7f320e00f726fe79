package org.consulkv.mesh.ca;

import static org.consulkv.mesh.ca.CaSettings.require;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.pki.KeyPairs;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.security.spiffe.SpiffeIds;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCa.Root;
import org.consulkv.state.connect.ServiceCa.Signer;

/// Computes the next version of the authority: new roots, cross-signatures and removals.
record CaChanges(KeyEncryption encryption, Clock clock, RandomSource random) {
  private static final int MAX_ROOTS = 64;

  /// Below a cross-signing root come the new root and the intermediate of a secondary datacenter.
  private static final int CROSS_SIGNING_PATH_LENGTH = 2;

  /// The first version in the primary datacenter.
  ServiceCa create(CaSettings settings) throws GeneralSecurityException {
    String domain =
        (settings.clusterId().isEmpty() ? random.uuid().toString() : settings.clusterId())
            + ".consul";
    Signer signer = newRoot(settings, domain);
    return new ServiceCa(
        domain, settings.stored(), List.of(new Root(signer.certificate(), 0)), signer, 0, 0);
  }

  /// Applies new settings in the primary datacenter, and rotates the root if they describe another.
  ///
  /// @param force whether to rotate even if the old root cannot cross-sign the new one
  ServiceCa configure(ServiceCa ca, CaSettings settings, boolean force)
      throws GeneralSecurityException {
    require(
        settings.clusterId().isEmpty() || ca.trustDomain().startsWith(settings.clusterId()),
        "ClusterID cannot be changed");
    return describesActiveRoot(ca, settings)
        ? ca.withConfig(settings.stored())
        : rotate(ca, settings, force);
  }

  private static boolean describesActiveRoot(ServiceCa ca, CaSettings settings)
      throws GeneralSecurityException {
    X509Certificate active = Issuer.parse(ca.activeRoot());
    CaSettings before = new CaSettings(ca.config());
    if (settings.hasRoot()) {
      return settings.root().orElseThrow().equals(active);
    }
    if (before.hasRoot()) {
      return false;
    }
    return settings.hasKey()
        ? settings.keys().orElseThrow().getPublic().equals(active.getPublicKey())
        : settings.keyType().equals(before.keyType()) && settings.keyBits() == before.keyBits();
  }

  private ServiceCa rotate(ServiceCa ca, CaSettings settings, boolean force)
      throws GeneralSecurityException {
    require(
        ca.roots().size() < MAX_ROOTS,
        MAX_ROOTS + " roots are still trusted; wait until replaced ones are removed");
    boolean crossSigns =
        encryption.canDecrypt(ca.signer().encryptionKeyId())
            && Issuer.parse(ca.signer().certificate()).getBasicConstraints()
                >= CROSS_SIGNING_PATH_LENGTH;
    require(
        crossSigns || force,
        "the current root cannot cross-sign the new one, because of its path length or a missing"
            + " key; set ForceWithoutCrossSigning to accept failed connections");
    Signer signer = newRoot(settings, ca.trustDomain());
    if (crossSigns) {
      signer =
          withChain(
              signer,
              List.of(
                  issuer(ca.signer())
                      .crossSign(
                          Issuer.parse(signer.certificate()),
                          SpiffeIds.ofAuthority(ca.trustDomain()))));
    }
    return trust(ca, ca.trustDomain(), List.of(new Root(signer.certificate(), 0)))
        .withSigner(signer)
        .withConfig(settings.stored());
  }

  private Signer newRoot(CaSettings settings, String domain) throws GeneralSecurityException {
    require(settings.hasKey() || !settings.hasRoot(), "a new RootCert needs its PrivateKey");
    KeyPair keys =
        settings.hasKey()
            ? settings.keys().orElseThrow()
            : KeyPairs.generate(settings.keyType(), settings.keyBits());
    if (settings.hasRoot()) {
      X509Certificate root = settings.root().orElseThrow();
      require(
          !root.getNotBefore().toInstant().isAfter(clock.now())
              && root.getNotAfter().toInstant().isAfter(clock.now()),
          "RootCert has expired or is not valid yet");
      return signer(Issuer.pem(root), List.of(), keys.getPrivate());
    }
    CertificateRequest request = authorityRequest("Root", domain, settings.rootTtl());
    return signer(
        Issuer.of(request.commonName(), keys).sign(request, keys.getPublic(), clock::now),
        List.of(),
        keys.getPrivate());
  }

  /// Each authority has a unique subject, because some verifiers select issuers by name only.
  CertificateRequest authorityRequest(String kind, String domain, Duration life) {
    return new CertificateRequest(
        "Consul " + kind + " CA " + random.uuid(),
        List.of(),
        List.of(),
        List.of(SpiffeIds.ofAuthority(domain)),
        true,
        List.of(),
        List.of(),
        life);
  }

  /// Trusts these roots. The former ones stay trusted for twice the life of leaf certificates.
  ServiceCa trust(ServiceCa ca, String domain, List<Root> current) {
    long until = clock.now().plus(new CaSettings(ca.config()).replacedRootTtl()).toEpochMilli();
    List<Root> roots = new ArrayList<>(current);
    for (Root former : ca.roots()) {
      if (current.stream().noneMatch(root -> root.certificate().equals(former.certificate()))) {
        roots.add(
            former.trustedUntilMillis() == 0 ? new Root(former.certificate(), until) : former);
      }
    }
    return ca.withRoots(domain, roots);
  }

  /// Removes the replaced roots whose time is up, and encrypts the key with the current key.
  ServiceCa tidy(ServiceCa ca) throws GeneralSecurityException {
    long now = clock.now().toEpochMilli();
    List<Root> roots =
        ca.roots().stream()
            .filter(root -> root.trustedUntilMillis() == 0 || root.trustedUntilMillis() > now)
            .toList();
    Signer signer = ca.signer();
    if (roots.size() == 1 && signer.certificate().equals(ca.activeRoot())) {
      signer = withChain(signer, List.of());
    }
    if (!signer.encryptionKeyId().equals(encryption.keyId())) {
      signer = signer(signer.certificate(), signer.chain(), privateKey(signer, encryption));
    }
    return ca.withRoots(ca.trustDomain(), roots).withSigner(signer);
  }

  /// Rotates a generated root after half of its life.
  ServiceCa renewRoot(ServiceCa ca) throws GeneralSecurityException {
    CaSettings settings = new CaSettings(ca.config());
    return !settings.hasRoot() && isPastHalfLife(ca.signer()) ? rotate(ca, settings, true) : ca;
  }

  boolean isPastHalfLife(Signer signer) throws GeneralSecurityException {
    X509Certificate certificate = Issuer.parse(signer.certificate());
    Instant start = certificate.getNotBefore().toInstant();
    Duration life = Duration.between(start, certificate.getNotAfter().toInstant());
    return clock.now().isAfter(start.plusMillis(life.toMillis() / 2));
  }

  Signer signer(String certificate, List<String> chain, PrivateKey key)
      throws GeneralSecurityException {
    return signer(certificate, chain, key, encryption);
  }

  static Signer signer(
      String certificate, List<String> chain, PrivateKey key, KeyEncryption encryption)
      throws GeneralSecurityException {
    return new Signer(
        certificate, chain, Bytes.owning(encryption.encrypt(key.getEncoded())), encryption.keyId());
  }

  private static Signer withChain(Signer signer, List<String> chain) {
    return new Signer(signer.certificate(), chain, signer.privateKey(), signer.encryptionKeyId());
  }

  Issuer issuer(Signer signer) throws GeneralSecurityException {
    return Issuer.of(Issuer.parse(signer.certificate()), privateKey(signer, encryption));
  }

  static PrivateKey privateKey(Signer signer, KeyEncryption encryption)
      throws GeneralSecurityException {
    if (!encryption.canDecrypt(signer.encryptionKeyId())) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the key of the certificate authority is encrypted with a key that is not in this"
              + " server's connect.ca_encryption_keys");
    }
    return KeyFactory.getInstance(Issuer.parse(signer.certificate()).getPublicKey().getAlgorithm())
        .generatePrivate(
            new PKCS8EncodedKeySpec(
                encryption.decrypt(signer.privateKey().toArray(), signer.encryptionKeyId())));
  }
}
