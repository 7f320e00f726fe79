package org.consulkv.mesh.ca;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.mesh.ca.CaClient.Signed;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.pki.KeyPairs;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.LocalReplica;
import org.consulkv.server.security.spiffe.SpiffeIds;
import org.consulkv.state.Outcome;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCa.Signer;
import org.consulkv.state.connect.ServiceCaCommand;
import org.consulkv.state.connect.ServiceCaOutcome;
import org.consulkv.state.connect.ServiceCaTable;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate authority for services on one server. The leader creates and changes it; every
/// server signs. [CaOperations] check permissions.
///
/// All methods except [#stored] and [#certifiesAgent] block. They throw an [ApiException], of the
/// kind `NO_LEADER` if only the leader can do the work.
///
/// Threading: thread-safe; its own lock orders the changes.
public final class ServiceAuthority {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.connect");

  /// Not the service's name: some clients accept the common name as a host name.
  private static final String LEAF_COMMON_NAME = "Consul Service";

  private final LocalReplica local;
  private final CaSettings initial;
  private final Optional<Primary> primary;
  private final Clock clock;
  private final CaChanges changes;
  private final SigningLimiter limiter = new SigningLimiter();
  private volatile @Nullable LoadedSigner lastSigner;

  /// A signer with its parsed certificate and its decrypted key.
  private record LoadedSigner(Signer stored, PublicCertificate certificate, Issuer issuer) {}

  /// How a secondary datacenter reaches the primary one.
  ///
  /// @param token returns the secret of the replication token
  public record Primary(CaClient client, Supplier<String> token) {}

  /// @param initial the settings of a new authority
  /// @param primary empty in the primary datacenter
  public ServiceAuthority(
      LocalReplica local,
      CaSettings initial,
      KeyEncryption encryption,
      Optional<Primary> primary,
      Clock clock,
      RandomSource random) {
    this.local = local;
    this.initial = initial;
    this.primary = primary;
    this.clock = clock;
    changes = new CaChanges(encryption, clock, random);
  }

  /// The authority in this server's state.
  public Optional<ServiceCa> stored() {
    return local.reads().hasValidState()
        ? ServiceCaTable.get(local.reads().snapshot(), WatchSet.NONE).value()
        : Optional.empty();
  }

  /// Returns the authority, and creates it if there is none.
  public ServiceCa getOrCreate() {
    return stored().orElseGet(this::create);
  }

  private ServiceCa create() {
    requireLeader();
    // Outside the lock, so that requests do not queue while the primary datacenter is down.
    Optional<ServiceCa> remote = primary.map(it -> await(it.client().roots(0)));
    return change(() -> {
      Optional<ServiceCa> existing = stored();
      if (existing.isPresent()) {
        return existing.get();
      }
      return remote.isEmpty()
          ? changes.create(initial.completeKeyType(CaSettings.DEFAULT))
          : new ServiceCa(
              remote.get().trustDomain(),
              initial.storedInSecondary(),
              remote.get().roots(),
              newIntermediate(initial),
              0,
              0);
    });
  }

  /// Replaces the settings, and rotates the root if they describe another one.
  ///
  /// @param force whether to rotate even if the old root cannot cross-sign the new one; in a
  ///   secondary datacenter, whether to replace the intermediate
  public void configure(CaSettings settings, boolean force) {
    CaSettings.require(
        primary.isEmpty() || settings.fields().equals(settings.storedInSecondary()),
        "PrivateKey, RootCert and ClusterID can be set only in the primary datacenter");
    change(() -> {
      ServiceCa ca = getOrCreate();
      CaSettings complete = settings.completeKeyType(new CaSettings(ca.config()));
      return primary.isEmpty()
          ? changes.configure(ca, complete, force)
          : renewIntermediate(ca.withConfig(complete.stored()), force);
    });
  }

  /// In the primary datacenter: removes replaced roots and renews the active one when it is due.
  public void maintain() {
    change(() -> changes.renewRoot(changes.tidy(getOrCreate())));
  }

  /// In a secondary datacenter: adopts the primary one's roots and renews the intermediate.
  public void follow(ServiceCa remote) {
    // Two steps: services must trust a new root even if there is no new intermediate yet.
    change(() -> changes.tidy(changes.trust(getOrCreate(), remote.trustDomain(), remote.roots())));
    change(() -> renewIntermediate(getOrCreate(), false));
  }

  private ServiceCa renewIntermediate(ServiceCa ca, boolean force) throws GeneralSecurityException {
    CaSettings settings = new CaSettings(ca.config());
    X509Certificate current = Issuer.parse(ca.signer().certificate());
    boolean usable =
        Issuer.hasIssued(Issuer.parse(ca.activeRoot()), current)
            && KeyPairs.bits(current.getPublicKey()) == settings.keyBits()
            && !changes.isPastHalfLife(ca.signer());
    return usable && !force ? ca : ca.withSigner(newIntermediate(settings));
  }

  private Signer newIntermediate(CaSettings settings) throws GeneralSecurityException {
    Primary remote = primary.orElseThrow();
    KeyPair keys = KeyPairs.generate(settings.keyType(), settings.keyBits());
    try {
      Signed signed =
          await(
              remote
                  .client()
                  .signIntermediate(
                      remote.token().get(),
                      settings.keyType(),
                      Bytes.owning(keys.getPublic().getEncoded())));
      return changes.signer(signed.chain().getFirst(), signed.chain(), keys.getPrivate());
    } catch (ApiException e) {
      String hint =
          e.kind() == ErrorKind.FORBIDDEN ? "; acl.tokens.replication needs operator:write" : "";
      throw new ApiException(
          ErrorKind.REFUSED,
          "the primary datacenter signed no intermediate certificate: " + e.getMessage() + hint,
          e);
    }
  }

  /// Signs the certificate of a service, within the rate limits.
  public Signed signLeaf(CallerId caller, String service, Bytes publicKey) {
    ServiceCa ca = getOrCreate();
    String uri = SpiffeIds.ofService(ca.trustDomain(), local.datacenter(), service);
    return withinLimits(
        caller, ca, () -> sign(ca, leaf(ca, uri, List.of(), List.of()), decode("ec", publicKey)));
  }

  /// Signs the request of an agent of Consul, within the same rate limits.
  ///
  /// @param domain that of the names of servers, without a final dot
  public IssuedLeaf signRequest(CallerId caller, LeafRequest request, String domain) {
    ServiceCa ca = getOrCreate();
    String uri = request.uri(ca.trustDomain(), local.datacenter());
    Signed signed =
        withinLimits(
            caller,
            ca,
            () -> {
              PublicKey key = request.request().verifiedKey();
              List<String> names =
                  request.dnsNames(local.datacenter(), domain, isGateway(request.name()));
              return sign(ca, leaf(ca, uri, names, request.addresses()), key);
            });
    // The agent passes a renewed certificate to its proxies only if it has a higher index, also
    // after a move from or to Consul's servers. So each takes one of the log, as it does there.
    Outcome _ = await(local.writes().proposeAsLeader(new CoordinateCommand.Update(List.of())));
    return new IssuedLeaf(request, signed, local.reads().snapshot().index());
  }

  private boolean isGateway(String service) {
    return ConfigQueries.get(
            local.reads().snapshot(), WatchSet.NONE, ConfigEntry.INGRESS_GATEWAY, service)
        .value()
        .isPresent();
  }

  private CertificateRequest leaf(
      ServiceCa ca, String uri, List<String> dnsNames, List<String> addresses)
      throws GeneralSecurityException {
    return new CertificateRequest(
        LEAF_COMMON_NAME,
        dnsNames,
        addresses,
        List.of(uri),
        false,
        List.of(CertificateRequest.SERVER_AUTH, CertificateRequest.CLIENT_AUTH),
        List.of(),
        life(ca, new CaSettings(ca.config()).leafTtl()));
  }

  /// Whether a chain is the valid certificate of a client agent of Consul in this datacenter, from
  /// one of the trusted roots. Does not block.
  public boolean certifiesAgent(List<X509Certificate> chain) {
    Optional<ServiceCa> ca = stored();
    try {
      if (ca.isEmpty() || !SpiffeIds.namesAgent(chain.getFirst(), local.datacenter())) {
        return false;
      }
      List<X509Certificate> roots = new ArrayList<>();
      for (ServiceCa.Root root : ca.get().roots()) {
        roots.add(Issuer.parse(root.certificate()));
      }
      List<X509Certificate> path = new ArrayList<>(chain);
      path.add(1, Issuer.parse(ca.get().signer().certificate()));
      new CertificateVerifier(roots).checkClientTrusted(path.toArray(X509Certificate[]::new), "");
      return true;
    } catch (CertificateException e) {
      LOG.atDebug().addKeyValue("error", e.getMessage()).log("untrusted certificate of an agent");
      return false;
    }
  }

  /// Signs the certificate of a secondary datacenter, within the same rate limits.
  public Signed signIntermediate(CallerId caller, String keyType, Bytes publicKey) {
    if (primary.isPresent()) {
      throw new ApiException(
          ErrorKind.REFUSED, local.datacenter() + " is not the primary datacenter");
    }
    ServiceCa ca = getOrCreate();
    return withinLimits(caller, ca, () -> signIntermediate(ca, decode(keyType, publicKey)));
  }

  private Signed signIntermediate(ServiceCa ca, PublicKey subject) throws GeneralSecurityException {
    if (Issuer.parse(ca.signer().certificate()).getBasicConstraints() < 1) {
      throw new ApiException(
          ErrorKind.REFUSED, "the path length of the signing certificate permits no intermediates");
    }
    Duration life = life(ca, new CaSettings(ca.config()).intermediateTtl());
    Signed signed =
        sign(ca, changes.authorityRequest("Intermediate", ca.trustDomain(), life), subject);
    LOG.atInfo()
        .addKeyValue("id", PublicCertificate.of(signed.chain().getFirst()).id())
        .log("signed an intermediate certificate");
    return signed;
  }

  private interface Signing {
    Signed sign() throws GeneralSecurityException;
  }

  private Signed withinLimits(CallerId caller, ServiceCa ca, Signing signing) {
    limiter.acquire(caller, new CaSettings(ca.config()), clock.nanos());
    try {
      return signing.sign();
    } catch (GeneralSecurityException e) {
      throw failed(e);
    } finally {
      limiter.release(caller);
    }
  }

  /// No certificate outlives the one that signs it.
  private Duration life(ServiceCa ca, Duration wanted) throws GeneralSecurityException {
    Instant end = load(ca.signer()).certificate().notAfter();
    Duration left = Duration.between(clock.now(), end);
    if (!left.isPositive()) {
      throw new ApiException(
          ErrorKind.REFUSED, "the certificate of the authority expired at " + end);
    }
    return left.compareTo(wanted) < 0 ? left : wanted;
  }

  private static PublicKey decode(String keyType, Bytes key) throws GeneralSecurityException {
    return KeyPairs.decodePublic(keyType, key.toArray());
  }

  private Signed sign(ServiceCa ca, CertificateRequest request, PublicKey subject)
      throws GeneralSecurityException {
    LoadedSigner signer = load(ca.signer());
    List<String> chain = new ArrayList<>(ca.signer().chain());
    chain.addFirst(signer.issuer().sign(request, subject, clock::now));
    return new Signed(
        chain, request.uris().getFirst(), signer.certificate().id(), ca.modifyIndex());
  }

  private LoadedSigner load(Signer signer) throws GeneralSecurityException {
    LoadedSigner loaded = lastSigner;
    if (loaded == null || !loaded.stored().equals(signer)) {
      if (!changes.encryption().canDecrypt(signer.encryptionKeyId())) {
        requireLeader(); // which has the key while a new one is rolled out
      }
      loaded =
          new LoadedSigner(
              signer, PublicCertificate.of(signer.certificate()), changes.issuer(signer));
      lastSigner = loaded;
    }
    return loaded;
  }

  private interface Change {
    ServiceCa next() throws GeneralSecurityException;
  }

  private synchronized ServiceCa change(Change change) {
    requireLeader();
    await(local.reads().barrier(Consistency.DEFAULT));
    ServiceCa next;
    try {
      next = change.next();
    } catch (GeneralSecurityException e) {
      throw failed(e);
    }
    if (stored().equals(Optional.of(next))) {
      return next;
    }
    if (!(await(local.writes().proposeAsLeader(new ServiceCaCommand.Replace(next)))
        instanceof ServiceCaOutcome.Stored(ServiceCa ca))) {
      throw new ApiException(
          ErrorKind.NO_LEADER, "the certificate authority was changed concurrently; try again");
    }
    LOG.atInfo()
        .addKeyValue("active_root", PublicCertificate.of(ca.activeRoot()).id())
        .addKeyValue("roots", ca.roots().size())
        .addKeyValue("encryption_key", ca.signer().encryptionKeyId())
        .log("updated the service CA");
    return ca;
  }

  boolean leads() {
    return local.leads();
  }

  private void requireLeader() {
    if (!leads()) {
      throw new ApiException(ErrorKind.NO_LEADER, "No cluster leader");
    }
  }

  private static <T extends @Nullable Object> T await(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw LogErrors.translate(e);
    }
  }

  private static ApiException failed(GeneralSecurityException cause) {
    return new ApiException(
        ErrorKind.REFUSED, "cannot create the certificate: " + cause.getMessage(), cause);
  }
}
