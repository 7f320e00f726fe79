package org.consulkv.mesh.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.pki.KeyPairs;
import org.consulkv.ports.SystemClock;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.testkit.time.SeededRandomSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeafRequestTest {
  private static final String AGENT = "spiffe://unknown/agent/client/dc/dc1/id/n1";

  private final TestServer node = new TestServer();
  private final ServiceAuthority authority =
      new ServiceAuthority(
          node.server.localReplica(),
          CaSettings.DEFAULT,
          KeyEncryption.NONE,
          Optional.empty(),
          new SystemClock(),
          new SeededRandomSource(1));
  private final String domain = "spiffe://" + authority.getOrCreate().trustDomain();
  private final String web = domain + "/ns/default/dc/dc1/svc/web";

  /// A request that also asks to be an authority with the name of a server.
  private static String request(KeyPair keys, String... names) throws Exception {
    var extensions = new ExtensionsGenerator();
    extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    extensions.addExtension(
        Extension.subjectAlternativeName,
        false,
        new GeneralNames(Stream.of(names).map(LeafRequestTest::name).toArray(GeneralName[]::new)));
    String algorithm = keys.getPrivate().getAlgorithm().equals("EC") ? "ECDSA" : "RSA";
    return pem(
        new JcaPKCS10CertificationRequestBuilder(
                new X500Principal("CN=server.dc1.consul"), keys.getPublic())
            .addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, extensions.generate())
            .build(new JcaContentSignerBuilder("SHA256with" + algorithm).build(keys.getPrivate()))
            .getEncoded());
  }

  private static GeneralName name(String text) {
    if (text.contains("://")) {
      return new GeneralName(GeneralName.uniformResourceIdentifier, text);
    }
    return new GeneralName(
        text.matches("[\\d.]+") ? GeneralName.iPAddress : GeneralName.dNSName, text);
  }

  private static String pem(byte[] der) {
    return "-----BEGIN CERTIFICATE REQUEST-----\n"
        + Base64.getMimeEncoder().encodeToString(der)
        + "\n-----END CERTIFICATE REQUEST-----\n";
  }

  private IssuedLeaf issue(String pem) {
    return authority.signRequest(CallerId.SYSTEM, LeafRequest.parse(pem), "corp.example");
  }

  private List<X509Certificate> sign(String... names) throws Exception {
    List<X509Certificate> chain = new ArrayList<>();
    for (String pem : issue(request(Issuer.newKeys(), names)).signed().chain()) {
      chain.add(Issuer.parse(pem));
    }
    return chain;
  }

  private List<String> granted(String... names) throws Exception {
    return sign(names).getFirst().getSubjectAlternativeNames().stream()
        .map(name -> String.valueOf(name.get(1)))
        .toList();
  }

  @Test
  void givesAnAgentItsNamesInTheTrustDomainAndNothingElse() throws Exception {
    assertThat(granted(AGENT, "localhost", "localhost", "*.example.org", "10.0.0.1"))
        .containsExactly(
            "localhost", "*.example.org", "10.0.0.1", domain + "/agent/client/dc/dc1/id/n1");
    X509Certificate leaf = sign(AGENT).getFirst();
    assertThat(leaf.getBasicConstraints()).isNegative();
    assertThat(leaf.getSubjectX500Principal().getName()).doesNotContain("server");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "server.dc1.consul", "SERVER.Dc1.consul.", "server.dc1.consul..", "*.dc1.consul",
            "*.dc2.consul",
        "server.dc2.corp.example", "*.DC2.corp.example.", "server.dc1.other", "s*.dc1.consul",
            "server.*.consul",
        "*.*.*", "n1.server.dc2.consul", "*.server.dc1.consul", "server.ingress.consul",
            "server.dc1.consul\0.a"
      })
  void grantsNoNameOfAServer(String name) throws Exception {
    assertThat(granted(AGENT, name)).hasSize(1);
    assertThat(
            LeafRequest.parse(request(Issuer.newKeys(), web, name))
                .dnsNames("dc1", "corp.example", true))
        .isEmpty();
  }

  @Test
  void onlyIngressGatewaysGetHostNames() throws Exception {
    String[] names = {
      web, "*.ingress.*", "*.ingress.consul.", "*.ingress.dc1.consul.", "shop.example", "10.0.0.1"
    };
    assertThat(granted(names)).containsExactly(web);
    LeafRequest request = LeafRequest.parse(request(Issuer.newKeys(), names));
    assertThat(request.dnsNames("dc1", "consul", true))
        .containsExactly("*.ingress.consul", "*.ingress.dc1.consul", "shop.example");
    assertThat(request.dnsNames("ingress", "consul", true)).containsExactly("shop.example");
    assertThat(granted(AGENT, "*.ingress.consul")).hasSize(1);
  }

  @Test
  void refusesOtherIdentities() {
    for (String uri :
        List.of(
            domain,
            web.replace("dc1", "dc2"),
            AGENT.replace("dc1", "dc2"),
            AGENT.replace("client", "server"),
            web.replace(domain, "spiffe://other.consul"),
            web.replace("default", "team"),
            web + "%2Fx",
            web + "%zz",
            web + "?x")) {
      assertThatThrownBy(() -> sign(uri)).as(uri).isInstanceOf(ApiException.class);
    }
    assertThatThrownBy(() -> sign(web, AGENT)).hasMessageContaining("exactly one URI");
    assertThatThrownBy(() -> sign("localhost")).hasMessageContaining("exactly one URI");
  }

  @Test
  void refusesForgedWeakAndMalformedRequests() throws Exception {
    var forged = new KeyPair(Issuer.newKeys().getPublic(), Issuer.newKeys().getPrivate());
    assertThatThrownBy(() -> issue(request(forged, web))).hasMessageContaining("signature");
    assertThatThrownBy(() -> issue(request(KeyPairs.generate("rsa", 1024), web)))
        .hasMessageContaining("2048");
    assertThat(issue(request(KeyPairs.generate("rsa", 2048), web)).signed().uri()).isEqualTo(web);
    String nested = pem(HexFormat.of().parseHex("3080".repeat(5500)));
    for (String text : List.of("", pem(new byte[3]), nested, "x".repeat(20_000))) {
      assertThatThrownBy(() -> issue(text)).hasMessageStartingWith("invalid certificate request");
    }
  }

  @Test
  void eachCertificateHasAHigherIndex() throws Exception {
    String pem = request(Issuer.newKeys(), web);
    assertThat(issue(pem).index()).isLessThan(issue(pem).index());
  }

  @Test
  void recognizesAgentsOfEveryTrustedRootAndNoServices() throws Exception {
    List<X509Certificate> before = sign(AGENT);
    authority.configure(
        CaSettings.parse(Fields.NONE.with("PrivateKeyBits", new Text("384"))), false);
    assertThat(authority.certifiesAgent(before)).isTrue();
    assertThat(authority.certifiesAgent(sign(AGENT))).isTrue();
    assertThat(authority.certifiesAgent(sign(web))).isFalse();

    KeyPair keys = Issuer.newKeys();
    var contents =
        new CertificateRequest(
            "n1",
            List.of(),
            List.of(),
            List.of(AGENT),
            false,
            List.of(),
            List.of(),
            Duration.ofDays(1));
    String foreign = Issuer.of("other", keys).sign(contents, keys.getPublic(), Instant::now);
    assertThat(authority.certifiesAgent(List.of(Issuer.parse(foreign)))).isFalse();
  }
}
