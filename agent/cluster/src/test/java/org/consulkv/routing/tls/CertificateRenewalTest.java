package org.consulkv.routing.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.environment.AgentException;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class CertificateRenewalTest {
  private final VirtualTime time = new VirtualTime();
  private final CertificateRenewal renewal =
      new CertificateRenewal(this::request, time, time, new SeededRandomSource(1), Runnable::run);
  private int requests;
  private boolean failing;
  private boolean replacesToken;

  private Duration request() {
    requests++;
    if (replacesToken) {
      replacesToken = false;
      renewal.renewAnew();
    }
    if (failing) {
      throw new AgentException("no server");
    }
    return Duration.ofHours(100);
  }

  private int requestsWithin(Duration duration) {
    requests = 0;
    time.advance(duration);
    return requests;
  }

  @Test
  void renewsBetweenHalfAndSeventyPercentOfTheLifetime() {
    renewal.renew();

    assertThat(requestsWithin(Duration.ofHours(49))).isOne();
    assertThat(requestsWithin(Duration.ofHours(22))).isOne();
    assertThat(requestsWithin(Duration.ofHours(700))).isBetween(10, 14);
  }

  @Test
  void backsOffUntilAServerOrTokenChanges() {
    failing = true;
    renewal.renew();
    assertThat(requestsWithin(Duration.ofMinutes(5))).isBetween(14, 25);

    failing = false;
    renewal.retryNow();
    assertThat(requestsWithin(Duration.ofMillis(1))).isOne();
    renewal.retryNow();
    assertThat(requestsWithin(Duration.ofHours(1))).isZero();
  }

  /// Servers that start together with the agent change often before they can issue a certificate.
  @Test
  void retriesAfterChangesDoNotLengthenThePause() {
    failing = true;
    renewal.renew();
    for (int i = 0; i < 10; i++) {
      time.advance(Duration.ofMillis(10));
      renewal.retryNow();
    }
    time.advance(Duration.ofMillis(10));

    failing = false;
    assertThat(requestsWithin(Duration.ofSeconds(1))).isOne();
  }

  @Test
  void renewsOncePerSecondWhileServersRefuseTheCertificate() {
    for (int i = 0; i < 250; i++) {
      renewal.renew();
      time.advance(Duration.ofMillis(10));
    }

    assertThat(requests).isEqualTo(3);
  }

  @Test
  void repeatsARequestDuringWhichTheTokenWasReplaced() {
    replacesToken = true;
    renewal.renew();

    assertThat(requestsWithin(Duration.ofHours(1))).isEqualTo(2);
  }

  @Test
  void stopsWhenClosed() {
    renewal.renew();
    renewal.close();
    renewal.renew();

    assertThat(requestsWithin(Duration.ofDays(30))).isZero();
  }
}
