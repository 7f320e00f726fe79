package org.consulkv.checks;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.AliasSource;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TtlCheckTest {
  private final VirtualTime time = new VirtualTime();
  private final RecordedResults reported = new RecordedResults();
  private final CheckRunners runners =
      new CheckRunners(
          CheckSettings.DEFAULT,
          time,
          time,
          new SeededRandomSource(1),
          AliasSource.NONE,
          reported,
          new SimulatedProbers(time));

  @BeforeEach
  void start() {
    runners.start(new CheckDefinitionBuilder().id("job").ttl(ofSeconds(30)).build());
  }

  private static RecordedResults.Report report(CheckStatus status, String output) {
    return new RecordedResults.Report("job", status, output);
  }

  @Test
  void becomesCriticalWhenTheTtlExpires() {
    time.advance(ofSeconds(29));
    assertThat(reported.all()).isEmpty();
    time.advance(ofSeconds(1));
    assertThat(reported.all()).containsExactly(report(CheckStatus.CRITICAL, "TTL expired"));
  }

  @Test
  void reportsAHeartbeatAtOnce() {
    assertThat(runners.heartbeat("job", CheckStatus.WARNING, "late")).isTrue();
    assertThat(reported.all()).containsExactly(report(CheckStatus.WARNING, "late"));
  }

  @Test
  void reportsTheLastOutputWhenItExpires() {
    runners.heartbeat("job", CheckStatus.PASSING, "at work");
    reported.all();
    time.advance(ofSeconds(30));
    assertThat(reported.all())
        .containsExactly(
            report(
                CheckStatus.CRITICAL, "TTL expired (last output before timeout follows): at work"));
  }

  @Test
  void anExpiryKeepsTheLossOfPresenceAsItsReason() {
    runners.heartbeat("job", CheckStatus.PASSING, "at work");
    runners.heartbeat("job", CheckStatus.CRITICAL, PresenceOutput.LOST);
    time.advance(ofSeconds(30));
    assertThat(reported.all())
        .last()
        .isEqualTo(report(CheckStatus.CRITICAL, "TTL expired (" + PresenceOutput.LOST + ")"));
  }

  @SeededTest
  void expiresOnlyAfterAWholeTtlWithoutHeartbeats(Gen gen) {
    for (int i = 0; i < 20; i++) {
      time.advance(Duration.ofMillis(gen.below(30_000)));
      runners.heartbeat("job", CheckStatus.PASSING, "");
    }
    assertThat(reported.statuses()).containsOnly(CheckStatus.PASSING).hasSize(20);
    time.advance(ofSeconds(30));
    assertThat(reported.statuses()).containsExactly(CheckStatus.CRITICAL);
  }

  @Test
  void expiresOnce() {
    time.advance(ofMinutes(5));
    assertThat(reported.all()).hasSize(1);
  }

  @Test
  void truncatesLongOutput() {
    runners.heartbeat("job", CheckStatus.PASSING, "x".repeat(5000));
    assertThat(reported.all().getFirst().output())
        .isEqualTo("x".repeat(4096) + " ... (captured 4096 of 5000 bytes)");
  }

  @Test
  void truncatesOutputToTheLimitOfItsDefinition() {
    runners.start(
        new CheckDefinitionBuilder().id("job").ttl(ofSeconds(30)).outputMaxSize(10).build());
    runners.heartbeat("job", CheckStatus.PASSING, "x".repeat(20));
    assertThat(reported.all().getFirst().output())
        .isEqualTo("x".repeat(10) + " ... (captured 10 of 20 bytes)");
  }

  @Test
  void rejectsHeartbeatsAfterItWasStopped() {
    runners.stop("job");
    assertThat(runners.heartbeat("job", CheckStatus.PASSING, "")).isFalse();
    time.advance(ofSeconds(100));
    assertThat(reported.all()).isEmpty();
  }

  @Test
  void isTheOnlyTypeThatAcceptsHeartbeats() {
    runners.start(
        new CheckDefinitionBuilder().id("web").tcp("127.0.0.1:80").interval(ofSeconds(5)).build());
    assertThat(runners.heartbeat("web", CheckStatus.PASSING, "")).isFalse();
    assertThat(runners.heartbeat("nosuch", CheckStatus.PASSING, "")).isFalse();
  }
}
