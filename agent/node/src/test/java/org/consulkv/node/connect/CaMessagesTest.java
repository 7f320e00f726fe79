package org.consulkv.node.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.ports.Bytes;
import org.consulkv.server.connect.CaClient.CertificateSummary;
import org.consulkv.server.connect.CaClient.Signed;
import org.consulkv.server.connect.PublicCertificate;
import org.junit.jupiter.api.Test;

class CaMessagesTest {
  private static final Instant NOW = Instant.parse("2026-12-25T12:00:00Z");

  @Test
  void carriesTheSummarySoThatTheCertificateIsNotParsed() {
    var signed =
        new Signed(
            List.of("opaque"),
            "uri",
            "id",
            7,
            new CertificateSummary("4a:01", NOW, NOW.plusSeconds(9)));
    assertThat(CaMessages.signed(CaMessages.encode(signed))).isEqualTo(signed);
  }

  @Test
  void refusesAResponseWithoutACertificate() {
    assertThatThrownBy(() -> CaMessages.signed(Bytes.EMPTY))
        .hasMessage("malformed certificate message");
  }

  @Test
  void parsesTheCertificateIfAnOlderServerSendsNoSummary() throws Exception {
    KeyPair keys = Issuer.newKeys();
    String pem =
        Issuer.of("ca", keys)
            .sign(
                CertificateRequest.ofAuthority("ca", Duration.ofHours(1)),
                keys.getPublic(),
                () -> NOW);
    var absent = new CertificateSummary("", Instant.EPOCH, Instant.EPOCH);

    Signed received =
        CaMessages.signed(CaMessages.encode(new Signed(List.of(pem), "uri", "id", 7, absent)));

    assertThat(received.summary())
        .isEqualTo(
            new CertificateSummary(
                PublicCertificate.of(pem).serialNumber(),
                NOW.minusSeconds(60),
                NOW.plusSeconds(3600)));
  }
}
