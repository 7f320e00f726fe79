package org.consulkv.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IssuerTest {
  private static final InstantSource CLOCK =
      InstantSource.fixed(Instant.parse("2049-12-31T12:00:00Z"));
  private static final CertificateRequest LEAF =
      CertificateRequest.ofAgent("wéb", List.of("web"), List.of(), Duration.ofDays(1));

  @ParameterizedTest
  @CsvSource({"ec, 256", "ec, 384", "ec, 521", "rsa, 2048"})
  void signsWhatTheJdkVerifies(String type, int bits) throws Exception {
    KeyPair keys = KeyPairs.generate(type, bits);
    X509Certificate root = root(keys);
    Issuer issuer = Issuer.of(root, keys.getPrivate());

    X509Certificate leaf = Issuer.parse(issuer.sign(LEAF, Issuer.newKeys().getPublic(), CLOCK));

    assertThat(Issuer.hasIssued(root, leaf)).isTrue();
    assertThat(leaf.getSubjectX500Principal().getName()).isEqualTo("CN=wéb");
    assertThat(leaf.getNotBefore()).isEqualTo(Instant.parse("2049-12-31T11:59:00Z"));
    assertThat(leaf.getNotAfter()).isEqualTo(Instant.parse("2050-01-01T12:00:00Z"));
  }

  @Test
  void truncatesTheValidityToWholeSeconds() throws Exception {
    KeyPair keys = Issuer.newKeys();
    Issuer issuer = Issuer.of("root", keys);
    for (long[] millis :
        new long[][] {{0, 5000}, {400, 5000}, {400, 5700}, {1100, 5000}, {0, 5000}}) {
      Instant now = CLOCK.instant().plusMillis(millis[0]);
      var request = CertificateRequest.ofAuthority("web", Duration.ofMillis(millis[1]));

      X509Certificate parsed = Issuer.parse(issuer.sign(request, keys.getPublic(), () -> now));

      assertThat(parsed.getNotBefore().toInstant())
          .isEqualTo(now.minusSeconds(60).truncatedTo(ChronoUnit.SECONDS));
      assertThat(parsed.getNotAfter().toInstant())
          .isEqualTo(now.plus(request.life()).truncatedTo(ChronoUnit.SECONDS));
    }
  }

  @Test
  void generatesAnotherKeyOnP256EachTime() throws Exception {
    KeyPair keys = Issuer.newKeys();
    String pem = KeyPairs.sec1Pem(keys);

    assertThat(pem).startsWith("-----BEGIN EC PRIVATE KEY-----\n");
    assertThat(KeyPairs.parse(pem).getPublic())
        .isEqualTo(keys.getPublic())
        .isNotEqualTo(Issuer.newKeys().getPublic());
    assertThat(KeyPairs.bits(keys.getPublic())).isEqualTo(256);
  }

  private static X509Certificate root(KeyPair keys) throws GeneralSecurityException {
    var request = CertificateRequest.ofAuthority("root", Duration.ofDays(2));
    return Issuer.parse(Issuer.of("root", keys).sign(request, keys.getPublic(), CLOCK));
  }
}
