package org.consulkv.mesh.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.mesh.ca.CaClient.Signed;
import org.consulkv.mesh.ca.CaMaintenance.Creation;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.pki.KeyPairs;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.Server;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCaCommand;
import org.consulkv.state.connect.ServiceCaOutcome;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceAuthorityTest {
  private static final CallerId NOISY = CallerId.ofToken("noisy");
  private static final CallerId OTHER = CallerId.ofToken("other");
  private static final String KEY_A = "A".repeat(43) + "=";
  private static final String KEY_B = "Q".repeat(43) + "=";

  private final TestServer node = new TestServer();

  /// Separate from the server's, so that years pass without its timers.
  private final VirtualTime time = new VirtualTime();

  private final RandomSource random = new SeededRandomSource(1);
  private final ServiceAuthority authority = encryptedWith();
  private final KeyPair keys;
  private final Bytes publicKey;

  ServiceAuthorityTest() throws GeneralSecurityException {
    keys = Issuer.newKeys();
    publicKey = Bytes.owning(keys.getPublic().getEncoded());
  }

  private ServiceAuthority encryptedWith(String... secrets) {
    return new ServiceAuthority(
        node.server.localReplica(),
        CaSettings.DEFAULT,
        new KeyEncryption(List.of(secrets)),
        Optional.empty(),
        time,
        random);
  }

  private static CaSettings settings(String... namesAndValues) {
    Fields fields = Fields.NONE;
    for (int i = 0; i < namesAndValues.length; i += 2) {
      fields = fields.with(namesAndValues[i], new Text(namesAndValues[i + 1]));
    }
    return CaSettings.parse(fields);
  }

  private static boolean hasIssued(String issuer, String certificate) throws Exception {
    return Issuer.hasIssued(Issuer.parse(issuer), Issuer.parse(certificate));
  }

  private String externalRoot(Duration life) throws Exception {
    return Issuer.of("external", keys)
        .sign(CertificateRequest.ofAuthority("external", life), keys.getPublic(), time::now);
  }

  @Test
  void namesAServiceOnlyByItsEscapedSpiffeId() throws Exception {
    X509Certificate leaf =
        Issuer.parse(authority.signLeaf(OTHER, "we%62 é?", publicKey).chain().getFirst());
    String domain = "spiffe://" + authority.getOrCreate().trustDomain();
    assertThat(leaf.getSubjectAlternativeNames())
        .containsExactly(List.of(6, domain + "/ns/default/dc/dc1/svc/we%2562%20%C3%A9%3F"));
    assertThat(leaf.getSubjectX500Principal().getName()).isEqualTo("CN=Consul Service");
    assertThat(leaf.getBasicConstraints()).isNegative();
    assertThat(Issuer.parse(authority.getOrCreate().activeRoot()).getSubjectAlternativeNames())
        .containsExactly(List.of(6, domain));
    for (String name : List.of("", "*", "..", "a/svc/b", "a\n", "x".repeat(256))) {
      assertThatThrownBy(() -> authority.signLeaf(OTHER, name, publicKey))
          .hasMessageContaining("service name");
    }
  }

  @Test
  void crossSignsANewRootAndRemovesTheOldOneAfterTwoLeafLifetimes() throws Exception {
    String old = authority.getOrCreate().activeRoot();
    authority.configure(
        settings("private_key", KeyPairs.sec1Pem(keys), "LeafCertTTL", "1h"), false);
    List<String> chain = authority.signLeaf(OTHER, "web", publicKey).chain();
    assertThat(hasIssued(authority.getOrCreate().activeRoot(), chain.get(0))).isTrue();
    assertThat(hasIssued(chain.get(1), chain.get(0))).isTrue();
    assertThat(hasIssued(old, chain.get(1))).isTrue();

    time.advance(Duration.ofHours(143));
    authority.maintain();
    assertThat(authority.getOrCreate().roots()).hasSize(2);
    time.advance(Duration.ofHours(2));
    authority.maintain();
    assertThat(authority.getOrCreate().roots()).hasSize(1);
    assertThat(authority.signLeaf(OTHER, "web", publicKey).chain()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"AFTER_ELECTION, 1, true", "ON_DEMAND, 600, false"})
  void createsTheRootWithoutARequest(Creation creation, int seconds, boolean created) {
    maintainFor(creation, seconds);
    assertThat(authority.stored().isPresent()).isEqualTo(created);
  }

  private void maintainFor(Creation creation, int seconds) {
    try (var maintenance = new CaMaintenance(authority, Optional.empty(), creation, time)) {
      maintenance.start();
      time.advance(Duration.ofSeconds(seconds));
    }
  }

  @Test
  void rotatesAGeneratedRootAfterHalfOfItsLife() {
    ServiceCa first = authority.getOrCreate();
    time.advance(Duration.ofDays(1824));
    try (var maintenance =
        new CaMaintenance(authority, Optional.empty(), Creation.ON_DEMAND, time)) {
      maintenance.start();
      time.advance(Duration.ofHours(23));
      assertThat(authority.getOrCreate()).isEqualTo(first);
      time.advance(Duration.ofHours(2));
    }
    assertThat(authority.getOrCreate().roots()).hasSize(2);
    assertThat(authority.getOrCreate().trustDomain()).isEqualTo(first.trustDomain());
  }

  @ParameterizedTest
  @CsvSource({"rsa, 2048", "ec, 384"})
  void keepsTheKeyIfItsTypeAndSizeAreOmitted(String type, String bits) {
    authority.configure(settings("PrivateKeyType", type, "PrivateKeyBits", bits), false);
    String root = authority.getOrCreate().activeRoot();

    authority.configure(settings("LeafCertTTL", "2h"), false);
    authority.configure(settings("PrivateKeyType", "", "PrivateKeyBits", "0"), false);
    authority.configure(settings("PrivateKeyType", type), false);
    assertThat(authority.getOrCreate().activeRoot()).isEqualTo(root);

    authority.configure(settings("PrivateKeyType", "ec", "PrivateKeyBits", "256"), false);
    assertThat(PublicCertificate.of(authority.getOrCreate().activeRoot()).keyBits()).isEqualTo(256);
  }

  @Test
  void changesTheTypeOfAKeyOnlyIfAnotherTypeIsNamed() {
    authority.configure(settings("PrivateKeyType", "RSA"), false);
    ServiceCa rsa = authority.getOrCreate();
    assertThat(PublicCertificate.of(rsa.activeRoot()).keyType()).isEqualTo("rsa");

    assertThatThrownBy(() -> authority.configure(settings("PrivateKeyBits", "384"), false))
        .hasMessageContaining("PrivateKeyBits needs PrivateKeyType");
    assertThat(authority.getOrCreate()).isEqualTo(rsa);

    authority.configure(settings("PrivateKeyType", "ec"), false);
    assertThat(PublicCertificate.of(authority.getOrCreate().activeRoot()).keyBits()).isEqualTo(256);
  }

  @Test
  void storesTheTypeOfAnExternalRootThatIsRepeatedWithAnotherType() throws Exception {
    String root = externalRoot(Duration.ofDays(9));
    authority.configure(
        settings("RootCert", root, "PrivateKey", Issuer.pem(keys.getPrivate())), false);
    authority.configure(settings("RootCert", root, "PrivateKeyType", "rsa"), false);
    CaSettings stored = new CaSettings(authority.getOrCreate().config());
    assertThat(stored.keyType() + stored.keyBits()).isEqualTo("ec256");
  }

  @Test
  void storesTheTypeAndSizeOfTheOperatorsKey() throws Exception {
    String key = Issuer.pem(KeyPairs.generate("ec", 384).getPrivate());
    authority.configure(settings("PrivateKeyType", "rsa", "PrivateKey", key), false);
    ServiceCa configured = authority.getOrCreate();
    CaSettings stored = CaSettings.parse(configured.config());
    assertThat(stored.keyType() + stored.keyBits()).isEqualTo("ec384");

    authority.configure(stored, false);
    authority.configure(settings("LeafCertTTL", "2h"), false);
    assertThat(authority.getOrCreate().activeRoot()).isEqualTo(configured.activeRoot());
  }

  @Test
  void usesAnExternalRootUntilItExpires() throws Exception {
    String root = externalRoot(Duration.ofHours(5));
    assertThatThrownBy(() -> authority.configure(settings("RootCert", root), false))
        .hasMessageContaining("needs its PrivateKey");
    authority.configure(
        settings("RootCert", root, "PrivateKey", Issuer.pem(keys.getPrivate())), false);
    ServiceCa configured = authority.getOrCreate();
    assertThat(configured.activeRoot()).isEqualTo(root);
    assertThat(configured.config().has("PrivateKey")).isFalse();

    authority.configure(CaSettings.parse(configured.config()), false);
    time.advance(Duration.ofHours(4));
    authority.maintain();
    assertThat(authority.getOrCreate()).isEqualTo(configured);
    assertThat(
            PublicCertificate.of(authority.signLeaf(OTHER, "web", publicKey).chain().getFirst())
                .notAfter())
        .isEqualTo(PublicCertificate.of(root).notAfter());
    time.advance(Duration.ofHours(2));
    assertThatThrownBy(() -> authority.signLeaf(OTHER, "web", publicKey))
        .hasMessageContaining("expired");
  }

  @Test
  void refusesUnusableRoots() throws Exception {
    String root = externalRoot(Duration.ofHours(5));
    String otherKey = KeyPairs.sec1Pem(Issuer.newKeys());
    assertThatThrownBy(() -> settings("RootCert", root, "PrivateKey", otherKey))
        .hasMessageContaining("does not belong");
    assertThatThrownBy(() -> settings("RootCert", root + otherKey))
        .hasMessageContaining("one certificate");
    String leaf = authority.signLeaf(OTHER, "web", publicKey).chain().getFirst();
    assertThatThrownBy(() -> settings("RootCert", leaf)).hasMessageContaining("not a CA");
  }

  @ParameterizedTest
  @CsvSource({
    "LeafCertTTL,soon",
    "IntermediateCertTTL,100h",
    "RootCertTTL,1h",
    "PrivateKeyType,dsa",
    "PrivateKeyBits,2048",
    "CSRMaxPerSecond,-1",
    "CSRMaxConcurrent,1.5",
    "ClusterID,x",
    "PrivateKey,x",
    "RootCert,x",
    "Typo,1"
  })
  void namesTheInvalidField(String name, String value) {
    assertThatThrownBy(() -> settings(name, value))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining(name)
        .hasMessageNotContaining("Exception");
  }

  @Test
  void encryptsTheKeyWithTheFirstOfItsKeys() throws Exception {
    Bytes plain = authority.getOrCreate().signer().privateKey();
    encryptedWith(KEY_A).maintain();
    assertThat(HexFormat.of().formatHex(authority.getOrCreate().signer().privateKey().shared()))
        .doesNotContain(HexFormat.of().formatHex(plain.shared()));
    encryptedWith(KEY_B, KEY_A).maintain();
    assertThat(
            hasIssued(
                authority.getOrCreate().activeRoot(),
                encryptedWith(KEY_B).signLeaf(OTHER, "web", publicKey).chain().getFirst()))
        .isTrue();
    assertThatThrownBy(() -> encryptedWith(KEY_A).signLeaf(OTHER, "web", publicKey))
        .hasMessageContaining("connect.ca_encryption_keys");
  }

  @Test
  void replacesARootWhoseKeyIsLostOnlyByForce() throws Exception {
    ServiceCa before = encryptedWith(KEY_A).getOrCreate();
    CaSettings other = settings("PrivateKey", KeyPairs.sec1Pem(keys));
    assertThatThrownBy(() -> authority.configure(other, false))
        .hasMessageContaining("ForceWithoutCrossSigning");
    assertThat(authority.getOrCreate()).isEqualTo(before);
    authority.configure(other, true);
    assertThat(authority.signLeaf(OTHER, "web", publicKey).chain()).hasSize(1);
  }

  @Test
  void limitsTheRateOfSignatures() {
    authority.configure(settings("CSRMaxPerSecond", "0.5"), false);
    Signed _ = authority.signLeaf(OTHER, "web", publicKey);
    time.advance(Duration.ofSeconds(1));
    assertThatThrownBy(() -> authority.signLeaf(OTHER, "web", publicKey))
        .hasMessageContaining("Rate limit");
    time.advance(Duration.ofSeconds(2));
    assertThat(authority.signLeaf(OTHER, "web", publicKey).chain()).hasSize(1);
  }

  @Test
  void limitsTheRateOfIntermediates() {
    authority.configure(settings("CSRMaxPerSecond", "0.5"), false);
    Signed _ = authority.signIntermediate(OTHER, "ec", publicKey);
    assertThatThrownBy(() -> authority.signIntermediate(OTHER, "ec", publicKey))
        .hasMessageContaining("Rate limit");
    time.advance(Duration.ofSeconds(3));
    assertThat(authority.signIntermediate(OTHER, "ec", publicKey).chain()).isNotEmpty();
  }

  @Test
  void limitsConcurrentSignatures() {
    var limiter = new SigningLimiter();
    CaSettings one = settings("CSRMaxConcurrent", "1", "CSRMaxPerSecond", "0");
    limiter.acquire(OTHER, one, 0);
    assertThatThrownBy(() -> limiter.acquire(OTHER, one, 0)).hasMessageContaining("Rate limit");
    limiter.release(OTHER);
    limiter.acquire(OTHER, one, 0);
  }

  @Test
  void refusesAChangeThatIsBasedOnAnOldVersion() {
    ServiceCa old = authority.getOrCreate();
    authority.configure(settings("LeafCertTTL", "2h"), false);
    assertThat(node.server.writes().propose(new ServiceCaCommand.Replace(old)).join())
        .isEqualTo(new ServiceCaOutcome.StaleIndex());
  }

  @Test
  void renewsTheIntermediateOfASecondaryDatacenterAfterHalfOfItsLife() throws Exception {
    var secondary =
        new ServiceAuthority(
            new TestServer().server.localReplica(),
            CaSettings.DEFAULT,
            new KeyEncryption(List.of()),
            Optional.of(new ServiceAuthority.Primary(new DirectClient(), () -> "")),
            time,
            random);
    ServiceCa first = secondary.getOrCreate();
    assertThat(Issuer.parse(first.signer().certificate()).getBasicConstraints()).isZero();
    time.advance(Duration.ofDays(182));
    secondary.follow(authority.getOrCreate());
    assertThat(secondary.getOrCreate()).isEqualTo(first);
    time.advance(Duration.ofDays(1));
    secondary.follow(authority.getOrCreate());
    assertThat(secondary.getOrCreate().signer()).isNotEqualTo(first.signer());
    assertThat(
            hasIssued(
                authority.getOrCreate().activeRoot(),
                secondary.getOrCreate().signer().certificate()))
        .isTrue();
  }

  @Test
  void replacesAnIntermediateWhoseKeyIsLostByForce() {
    Server server = new TestServer().server;
    var primary = Optional.of(new ServiceAuthority.Primary(new DirectClient(), () -> ""));
    Function<String, ServiceAuthority> with =
        key ->
            new ServiceAuthority(
                server.localReplica(),
                CaSettings.DEFAULT,
                new KeyEncryption(List.of(key)),
                primary,
                time,
                random);
    ServiceCa _ = with.apply(KEY_A).getOrCreate();
    with.apply(KEY_B).configure(CaSettings.DEFAULT, true);
    assertThat(with.apply(KEY_B).signLeaf(OTHER, "web", publicKey).chain()).hasSize(2);
  }

  private final class DirectClient implements CaClient {
    @Override
    public CompletableFuture<ServiceCa> roots(long index) {
      return CompletableFuture.completedFuture(authority.getOrCreate().publicPart());
    }

    @Override
    public CompletableFuture<Signed> signLeaf(String token, String service, Bytes key) {
      throw new AssertionError("a secondary datacenter signs its own leaves");
    }

    @Override
    public CompletableFuture<Signed> signIntermediate(String token, String type, Bytes key) {
      return CompletableFuture.completedFuture(authority.signIntermediate(OTHER, type, key));
    }
  }

  @Test
  void signsForASecondCallerWhileOneAsksMoreOftenThanTheRateAllows() {
    var limiter = new SigningLimiter();
    CaSettings fifty = settings("CSRMaxPerSecond", "50");
    int signed = 0;
    for (long millis = 0; millis < 10_000; millis++) {
      long nowNanos = millis * 1_000_000;
      try {
        limiter.acquire(NOISY, fifty, nowNanos);
        signed++;
      } catch (ApiException refused) {
        assertThat(refused).hasMessageContaining("Rate limit");
      }
      if (millis % 500 == 499) {
        limiter.acquire(OTHER, fifty, nowNanos);
      }
    }
    assertThat(signed).isBetween(420, 450);
  }
}
