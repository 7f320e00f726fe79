package org.consulkv.server.ca;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.Clock;
import org.consulkv.server.Server;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.error.LogErrors;
import org.consulkv.state.Outcome;
import org.consulkv.state.ca.CaCommand;
import org.consulkv.state.ca.CaOutcome;
import org.consulkv.state.ca.CaRoot;
import org.consulkv.state.ca.CaTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate authority of `auto_encrypt`. The leader creates its root when it is first
/// needed. From then on every server can sign, also while there is no leader.
///
/// Threading: thread-safe.
public final class CertificateAuthority {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateAuthority.class);
  private static final Duration ROOT_LIFE = Duration.ofDays(3650);

  private final Server server;
  private final Clock clock;
  private final LongSupplier generation;

  /// @param generation roots of a lower generation are not trusted, and are replaced
  public CertificateAuthority(Server server, Clock clock, LongSupplier generation) {
    this.server = server;
    this.clock = clock;
    this.generation = generation;
  }

  /// A certificate and the root that signed it, in PEM.
  public record Signed(String certificate, String root) {}

  /// The certificate of the root in PEM; empty if there is none to trust.
  public Optional<String> trustedRoot() {
    return stored().filter(this::isTrusted).map(CaRoot::certificate);
  }

  /// Signs a certificate. The caller has checked that the subject may have these names. Blocks.
  ///
  /// @throws ApiException if a new root is needed and this server cannot store it
  public Signed sign(CertificateRequest request, PublicKey subject)
      throws GeneralSecurityException {
    CaRoot root = rootValidUntil(clock.now().plus(request.life()));
    PrivateKey key =
        KeyFactory.getInstance("EC")
            .generatePrivate(new PKCS8EncodedKeySpec(root.privateKey().toArray()));
    Issuer issuer = Issuer.of(Issuer.parse(root.certificate()), key);
    return new Signed(issuer.sign(request, subject, clock::now), root.certificate());
  }

  private Optional<CaRoot> stored() {
    return CaTable.root(server.reads().snapshot());
  }

  private boolean isTrusted(CaRoot root) {
    return root.generation() >= generation.getAsLong();
  }

  /// Synchronized, so that concurrent requests wait for one new root.
  private synchronized CaRoot rootValidUntil(Instant end) throws GeneralSecurityException {
    Optional<CaRoot> stored = stored();
    if (stored.isPresent()
        && isTrusted(stored.get())
        && Issuer.parse(stored.get().certificate()).getNotAfter().toInstant().isAfter(end)) {
      return stored.get();
    }
    if (!server.leads()) {
      throw new ApiException(
          ErrorKind.NO_LEADER, "the leader has not created the certificate authority yet");
    }
    CaRoot root = newRoot(stored.map(CaRoot::modifyIndex).orElse(0L));
    try {
      Outcome outcome = server.writes().proposeAsLeader(new CaCommand.Replace(root)).join();
      LOG.atInfo()
          .addKeyValue("generation", root.generation())
          .log("created the root of the built-in certificate authority");
      return ((CaOutcome.Current) outcome).root();
    } catch (CompletionException e) {
      throw LogErrors.translate(e);
    }
  }

  private CaRoot newRoot(long replacedIndex) throws GeneralSecurityException {
    KeyPair keys = Issuer.newKeys();
    String name = "Consul CA " + clock.now().toEpochMilli();
    String certificate =
        Issuer.of(name, keys)
            .sign(CertificateRequest.ofAuthority(name, ROOT_LIFE), keys.getPublic(), clock::now);
    return new CaRoot(
        certificate,
        Bytes.owning(keys.getPrivate().getEncoded()),
        generation.getAsLong(),
        replacedIndex);
  }
}
