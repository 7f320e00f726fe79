package org.consulkv.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.testkit.tls.Identity.CA;
import static org.consulkv.testkit.tls.Identity.CLIENT_AUTH;
import static org.consulkv.testkit.tls.Identity.SERVER_AUTH;
import static org.consulkv.testkit.tls.Identity.names;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.X509KeyManager;
import org.consulkv.base.pem.PemKey;
import org.consulkv.base.pem.PemStores;
import org.consulkv.base.pem.SystemAuthorities;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.net.HostNames;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the rules in `base`, which cannot use the test kit.
class CertificateRulesTest {
  private static final Identity ROOT = Identity.selfSigned("root", CA);
  private static final Identity UPPER = ROOT.issue("upper", CA);
  private static final Identity LOWER = UPPER.issue("lower", CA);
  private static final Identity LEAF = LOWER.issue("leaf", names("web.example"));

  @TempDir private Path folder = Path.of("");

  /// The reason why a client's chain is refused; empty if it is accepted.
  private static String problem(Identity root, Identity... chain) {
    try {
      new CertificateVerifier(List.of(root.certificate()))
          .checkClientTrusted(
              Stream.of(chain).map(Identity::certificate).toArray(X509Certificate[]::new), "EC");
      return "";
    } catch (CertificateException e) {
      return String.valueOf(e.getMessage());
    }
  }

  @Test
  void acceptsIntermediatesInAnyOrderAndIgnoresUselessOnes() {
    assertThat(problem(ROOT, LEAF, UPPER, LOWER)).isEmpty();
    assertThat(problem(ROOT, LEAF, ROOT, LOWER, LEAF, Identity.selfSigned("x"), UPPER)).isEmpty();
    assertThat(problem(ROOT, LEAF, LOWER, ROOT.issueExpired(UPPER, CA), UPPER)).isEmpty();
    assertThat(problem(LOWER, LEAF)).isEmpty();
    assertThat(problem(LEAF, LEAF)).isEmpty();
  }

  @Test
  void ignoresTheNetscapeTypeAndTheKeyUsageOfThePeer() {
    assertThat(problem(ROOT, ROOT.issue("a", Identity.NETSCAPE_SERVER, CLIENT_AUTH))).isEmpty();
    assertThat(problem(ROOT, ROOT.issue("a", Identity.ONLY_KEY_ENCIPHERMENT))).isEmpty();
  }

  @Test
  void refusesChainsThatNoAuthoritySigned() {
    Identity forged = Identity.selfSigned("root", CA);
    assertThat(problem(ROOT, LEAF, LOWER)).contains("unknown authority");
    assertThat(problem(ROOT, forged.issue("a"), forged)).contains("unknown authority");
    assertThat(problem(ROOT, forged)).contains("unknown authority");
    assertThat(problem(ROOT, forged.issue("a"), UPPER, ROOT)).contains("unknown authority");
    assertThat(problem(ROOT, LEAF.issue("a"), LEAF, LOWER, UPPER)).contains("unknown authority");
    assertThat(problem(LEAF, LEAF.issue("a"))).contains("unknown authority");
    assertThat(problem(ROOT, ROOT.issue("a", Identity.UNKNOWN_CRITICAL))).isNotEmpty();
  }

  @Test
  void refusesAnExpiredCertificateAnywhereInThePath() {
    assertThat(problem(LOWER, LOWER.issueExpired(LEAF))).contains("expired");
    assertThat(problem(ROOT, LEAF, LOWER, ROOT.issueExpired(UPPER, CA))).contains("expired");
    assertThat(problem(ROOT.issueExpired(ROOT, CA), ROOT.issue("a"))).contains("expired");
  }

  @Test
  void appliesTheUsagesAndConstraintsOfAuthorities() {
    assertThat(problem(ROOT, ROOT.issue("a", SERVER_AUTH))).contains("lacks clientAuth");
    Identity forServers = ROOT.issue("servers", CA, SERVER_AUTH);
    assertThat(problem(ROOT, forServers.issue("a", CLIENT_AUTH), forServers)).contains("lacks");
    Identity flat = Identity.selfSigned("flat", Identity.CA_WITHOUT_INTERMEDIATES);
    Identity below = flat.issue("below", CA);
    assertThat(problem(flat, flat.issue("a"))).isEmpty();
    assertThat(problem(flat, below.issue("a"), below)).isNotEmpty();
    Identity narrow = Identity.selfSigned("narrow", CA, Identity.permits("consul"));
    assertThat(problem(narrow, narrow.issue("a", names("server.dc1.consul")))).isEmpty();
    assertThat(problem(narrow, narrow.issue("a", names("server.eu_west.consul")))).isEmpty();
    assertThat(problem(narrow, narrow.issue("a", names("bank.example")))).isNotEmpty();
  }

  @Test
  void appliesTheNameConstraintsOfATrustedIntermediate() {
    Identity narrow = ROOT.issue("narrow", CA, Identity.permits("dc2.consul"));
    Identity below = narrow.issue("below", CA);
    assertThat(problem(narrow, narrow.issue("a", names("server.dc2.consul")))).isEmpty();
    assertThat(problem(narrow, narrow.issue("a", names("server.dc1.consul")))).isNotEmpty();
    assertThat(problem(narrow, below.issue("a", names("server.dc1.consul")), below)).isNotEmpty();
    assertThat(problem(narrow, below.issue("a", names("server.dc2.consul")), below)).isEmpty();
    assertThat(problem(narrow, narrow.issue("alice"))).isEmpty();
    assertThat(problem(narrow, narrow.issue("alice", names("10.0.0.1")))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "permits, .consul, server.dc1.consul, true",
    "permits, .consul, consul, false",
    "permits, consul, myconsul, false",
    "permits, eu_west.consul, *.EU_west.consul, true",
    "permits, a.dc1.consul, *.dc1.consul, false",
    "excludes, server.dc1.consul, client.dc1.consul, true",
    "excludes, server.dc1.consul, SERVER.dc1.consul, false",
    "excludes, server.dc1.consul, *.dc1.consul, false",
    "excludes, server.dc1.consul, *.dc2.consul, true",
    "excludes, .consul, server.dc1.consul, false"
  })
  void appliesNameConstraintsAsGoDoes(String kind, String domain, String name, boolean accepted) {
    var constraint = kind.equals("permits") ? Identity.permits(domain) : Identity.excludes(domain);
    Identity narrow = ROOT.issue("narrow", CA, constraint);
    Identity leaf = narrow.issue("a", names(name));
    assertThat(problem(ROOT, leaf, narrow).isEmpty()).as("within the path").isEqualTo(accepted);
    assertThat(problem(narrow, leaf).isEmpty()).as("as the root").isEqualTo(accepted);
  }

  @Test
  void refusesSha1ExceptInTheSignatureOfATrustedCertificate() {
    Identity weak = ROOT.issueWithSha1("weak", CA);
    assertThat(problem(ROOT, ROOT.issueWithSha1("a"))).contains("insecure algorithm");
    assertThat(problem(ROOT, weak.issue("a"), weak)).contains("insecure algorithm");
    assertThat(problem(weak, weak.issue("a"), weak)).isEmpty();
  }

  @Test
  void refusesAnUnknownCriticalExtensionAnywhereInThePath() {
    Identity odd = ROOT.issue("odd", CA, Identity.UNKNOWN_CRITICAL);
    assertThat(problem(ROOT, odd.issue("a"), odd)).isNotEmpty();
    assertThat(problem(odd, odd.issue("a"))).contains("unhandled critical extension");
    assertThat(problem(odd, odd)).contains("unhandled critical extension");
  }

  @ParameterizedTest
  @CsvSource({
    "server.eu_west.consul, server.eu_west.consul, true",
    "server.dc-.consul, SERVER.dc-.consul., true",
    "*.eu_west.consul, server.eu_west.consul, true",
    "*.consul, a_b.consul, true",
    "*.consul, server.dc1.consul, false",
    "*.dc1.consul, dc1.consul, false",
    "s*.dc1.consul, server.dc1.consul, false",
    "server.*.consul, server.dc1.consul, false",
    "::1, [0:0:0:0:0:0:0:1], true",
    "10.0.0.1, 10.0.0.1, true",
    "*.0.0.1, 10.0.0.1, false",
    "other, common, false",
    "10.0.0.1, common, false"
  })
  void matchesNamesAsGoDoes(String name, String host, boolean expected) throws Exception {
    assertThat(HostNames.matches(ROOT.issue("common", names(name)).certificate(), host))
        .isEqualTo(expected);
  }

  @Test
  void readsKeyAndChainFromOneFileWithText() throws Exception {
    String text =
        "Bag Attributes\n"
            + LEAF.keyPem()
            + LEAF.certificatePem()
            + "subject=upper\n"
            + UPPER.certificatePem()
            + LOWER.certificatePem()
            + "# end\n";
    Path file = Files.writeString(folder.resolve("all.pem"), text.replace("\n", "\r\n"));
    var keys = (X509KeyManager) PemStores.keys(file, file).getKeyManagers()[0];
    assertThat(keys.getCertificateChain("own")).hasSize(3).startsWith(LEAF.certificate());
  }

  @Test
  void readsAKeyUnderTheLabelOfAnotherFormatAndExplainsAnEncryptedOne() throws Exception {
    Path file = Files.writeString(folder.resolve("k"), LEAF.keyPem().replace("PRIV", "EC PRIV"));
    assertThat(PemKey.read(file, LEAF.certificate())).isEqualTo(LEAF.keys().getPrivate());
    Files.writeString(file, LEAF.keyPem().replace("PRIV", "ENCRYPTED PRIV"));
    assertThatThrownBy(() -> PemKey.read(file, LEAF.certificate()))
        .hasMessageContaining("is encrypted");
  }

  @Test
  void takesTheAuthoritiesOfTheMachineFromTheVariables() throws Exception {
    String broken = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
    Path file = Files.writeString(folder.resolve("bundle"), broken + ROOT.certificatePem());
    Path directory = Files.createDirectory(folder.resolve("certs"));
    Files.writeString(directory.resolve("a.0"), UPPER.certificatePem());
    Files.writeString(directory.resolve("README"), "text");
    var environment =
        Map.of("SSL_CERT_FILE", file.toString(), "SSL_CERT_DIR", "/missing:" + directory);
    assertThat(SystemAuthorities.verifier(environment).getAcceptedIssuers())
        .containsExactly(ROOT.certificate(), UPPER.certificate());
  }
}
