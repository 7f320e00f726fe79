package org.consulkv.server.security.autoencrypt;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyPairs;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.ca.CaCommand;
import org.consulkv.state.ca.CaOutcome;
import org.consulkv.state.ca.CaRoot;
import org.consulkv.state.ca.CaTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate authority of `auto_encrypt`. The leader creates its root when it is first
/// needed. From then on every server can sign, also while there is no leader.
///
/// Outgoing connections never trust it, and its certificates never have the role of a server.
///
/// Threading: thread-safe.
public final class CertificateAuthority {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateAuthority.class);
  private static final Duration ROOT_LIFE = Duration.ofDays(3650);

  private static final int MAX_CONCURRENT_REQUESTS = 32;

  private final Account signing = Account.ofSlots(MAX_CONCURRENT_REQUESTS);
  private final CommandProposer writes;
  private final Supplier<Snapshot> snapshots;
  private final BooleanSupplier leads;
  private final Clock clock;
  private final LongSupplier generation;

  /// @param generation roots of a lower generation are not trusted, and are replaced
  public CertificateAuthority(
      CommandProposer writes,
      Supplier<Snapshot> snapshots,
      BooleanSupplier leads,
      Clock clock,
      LongSupplier generation) {
    this.writes = writes;
    this.snapshots = snapshots;
    this.leads = leads;
    this.clock = clock;
    this.generation = generation;
  }

  /// A certificate and the root that signed it, in PEM.
  public record Signed(String certificate, String root) {}

  /// Signs the certificate of a client agent, on a virtual thread.
  ///
  /// @param request has none of the names of servers
  /// @param publicKey an elliptic curve key in X.509's encoding
  public record Sign(String node, CertificateRequest request, Bytes publicKey)
      implements Action<Signed> {
    public static final String DENIED =
        Denial.PHRASE + ": the agent's token needs node:write for its node";

    public static Permission permission(String node) {
      return Permission.of(Resource.NODE, Access.WRITE, node).deniedWith(DENIED);
    }

    @Override
    public Permission permission(Context context) {
      return permission(node);
    }

    @Override
    public CompletableFuture<Signed> run(Context context) {
      CertificateAuthority authority = context.capability(CertificateAuthority.class);
      CallerId caller = context.caller().id();
      if (!authority.signing.tryReserve(caller, 1)) {
        throw new ApiException(ErrorKind.REFUSED, "too many certificate requests; try again later");
      }
      CompletableFuture<Signed> signed =
          CompletableFuture.supplyAsync(() -> sign(authority), Thread::startVirtualThread);
      var _ = signed.whenComplete((_, _) -> authority.signing.release(caller, 1));
      return signed.copy(); // cancelling the call must not release the permit early
    }

    private Signed sign(CertificateAuthority authority) {
      PublicKey key;
      try {
        key = KeyPairs.decodePublic("EC", publicKey.toArray());
      } catch (GeneralSecurityException e) {
        throw new ApiException(ErrorKind.REFUSED, "the public key is not an elliptic curve key", e);
      }
      try {
        return authority.sign(request, key);
      } catch (GeneralSecurityException | ApiException e) {
        throw new ApiException(
            ErrorKind.REFUSED, "cannot sign the certificate: " + e.getMessage(), e);
      }
    }
  }

  /// The certificate of the root in PEM; empty if there is none to trust.
  public Optional<String> trustedRoot() {
    return stored().filter(this::isTrusted).map(CaRoot::certificate);
  }

  /// Signs a certificate. The caller has checked that the subject may have these names. Blocks.
  ///
  /// @throws ApiException if a new root is needed and this server cannot store it
  Signed sign(CertificateRequest request, PublicKey subject) throws GeneralSecurityException {
    CaRoot root = rootValidUntil(clock.now().plus(request.life()));
    PrivateKey key =
        KeyFactory.getInstance("EC")
            .generatePrivate(new PKCS8EncodedKeySpec(root.privateKey().toArray()));
    Issuer issuer = Issuer.of(Issuer.parse(root.certificate()), key);
    return new Signed(issuer.sign(request, subject, clock::now), root.certificate());
  }

  private Optional<CaRoot> stored() {
    return CaTable.root(snapshots.get());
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
    if (!leads.getAsBoolean()) {
      throw new ApiException(
          ErrorKind.NO_LEADER, "the leader has not created the certificate authority yet");
    }
    CaRoot root = newRoot(stored.map(CaRoot::modifyIndex).orElse(0L));
    try {
      Outcome outcome = writes.proposeAsLeader(new CaCommand.Replace(root)).join();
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
