package org.consulkv.checks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.AliasSource;
import org.consulkv.checks.schedule.CheckListener;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class PeriodicCheckTest {
  private final VirtualTime time = new VirtualTime();
  private final SimulatedProbers probers = new SimulatedProbers(time);
  private final RecordedResults reported = new RecordedResults();
  private CheckRunners runners = runners(1);

  private CheckRunners runners(long seed) {
    return new CheckRunners(
        CheckSettings.DEFAULT,
        time,
        time,
        new SeededRandomSource(seed),
        AliasSource.NONE,
        reported,
        probers);
  }

  private static CheckDefinitionBuilder check() {
    return new CheckDefinitionBuilder().id("web").tcp("127.0.0.1:80").interval(ofSeconds(10));
  }

  @SeededTest
  void startsWithinItsIntervalAndRepeatsAtIt(Gen gen) {
    runners = runners(gen.number());
    runners.start(check().build());
    time.advance(ofSeconds(10));
    Duration first = probers.starts().getFirst();
    assertThat(first).isLessThan(ofSeconds(10));
    time.advance(ofSeconds(990));
    assertThat(probers.starts())
        .isEqualTo(IntStream.range(0, 100).mapToObj(i -> first.plusSeconds(10L * i)).toList());
  }

  @Test
  void continuesIfItsListenerThrows() {
    CheckListener broken =
        (_, _, _) -> {
          throw new IllegalStateException("a bug");
        };
    var random = new SeededRandomSource(1);
    new CheckRunners(CheckSettings.DEFAULT, time, time, random, AliasSource.NONE, broken, probers)
        .start(check().build());
    time.advance(ofSeconds(30));
    assertThat(probers.starts()).hasSize(3);
  }

  @Test
  void spreadsTheFirstRunsOfAThousandChecks() {
    for (int i = 0; i < 1000; i++) {
      runners.start(check().id("web" + i).build());
    }
    time.advance(ofSeconds(10));
    long inFirstSecond =
        probers.starts().stream().filter(at -> at.compareTo(ofSeconds(1)) < 0).count();
    assertThat(probers.starts()).hasSize(1000);
    assertThat(inFirstSecond).isBetween(50L, 150L);
  }

  @Test
  void cutsTheOutputOfAnyProbe() {
    probers.addResult(CheckResult.critical("x".repeat(60_000)));
    runners.start(check().build());
    time.advance(ofSeconds(10));
    assertThat(reported.all().getFirst().output()).hasSizeBetween(4096, 6000);
  }

  @Test
  void runsOnceASecondAtMost() {
    runners.start(check().interval(ofMillis(1)).build());
    time.advance(ofSeconds(10));
    assertThat(probers.starts()).hasSize(10);
  }

  @Test
  void keepsItsIntervalIfRunsAreShorter() {
    probers.setDuration(ofSeconds(4));
    runners.start(check().build());
    time.advance(ofSeconds(100));
    assertThat(probers.starts()).hasSize(10);
  }

  @Test
  void runsAgainAtOnceAfterARunLongerThanItsInterval() {
    probers.setDuration(ofSeconds(15));
    runners.start(check().timeout(ofSeconds(60)).build());
    time.advance(ofSeconds(100));
    Duration first = probers.starts().getFirst();
    assertThat(probers.starts().subList(0, 3))
        .isEqualTo(List.of(first, first.plusSeconds(15), first.plusSeconds(30)));
  }

  @Test
  void isCriticalWhenThereIsNoResultInTime() {
    probers.setDuration(ofSeconds(9));
    runners.start(check().timeout(ofSeconds(3)).build());
    time.advance(ofSeconds(20));
    assertThat(reported.all().getFirst())
        .isEqualTo(new RecordedResults.Report("web", CheckStatus.CRITICAL, "timed out"));
    assertThat(probers.cancelled()).isPositive();
  }

  @Test
  void ignoresAResultThatComesAfterTheTimeout() {
    probers.setDuration(ofSeconds(5));
    runners.start(check().timeout(ofSeconds(3)).build());
    time.advance(ofSeconds(100));
    assertThat(reported.statuses()).hasSizeBetween(9, 10).containsOnly(CheckStatus.CRITICAL);
  }

  @Test
  void reportsEveryRun() {
    probers.setResults(CheckStatus.WARNING, CheckStatus.CRITICAL, CheckStatus.CRITICAL);
    runners.start(check().build());
    time.advance(ofSeconds(40));
    assertThat(reported.statuses())
        .containsExactly(
            CheckStatus.WARNING, CheckStatus.CRITICAL, CheckStatus.CRITICAL, CheckStatus.PASSING);
  }

  @Test
  void reportsNoOutputIfThatIsDiscarded() {
    runners.discardOutput(true);
    runners.start(check().build());
    time.advance(ofSeconds(10));
    assertThat(reported.all())
        .containsExactly(new RecordedResults.Report("web", CheckStatus.PASSING, ""));
  }

  @Test
  void reportsNothingAfterItWasStopped() {
    probers.setDuration(ofSeconds(2));
    runners.start(check().build());
    time.advance(probers.starts().isEmpty() ? ofSeconds(10) : Duration.ZERO);
    reported.all();
    runners.stop("web");
    time.advance(ofSeconds(100));
    assertThat(reported.all()).isEmpty();
    assertThat(time.pending()).isZero();
  }

  @Test
  void replacesACheckWithTheSameId() {
    runners.start(check().build());
    runners.start(check().interval(ofSeconds(50)).build());
    time.advance(ofSeconds(500));
    assertThat(probers.starts()).hasSize(10);
  }

  @Test
  void stopsWithTheRunners() {
    runners.start(check().build());
    runners.close();
    assertThat(time.pending()).isZero();
  }
}
