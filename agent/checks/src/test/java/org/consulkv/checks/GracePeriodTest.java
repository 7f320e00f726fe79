package org.consulkv.checks;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.checks.result.CheckStatus.CRITICAL;
import static org.consulkv.checks.result.CheckStatus.PASSING;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.AliasSource;
import org.consulkv.checks.schedule.CheckListener;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class GracePeriodTest {
  private static final String IGNORED = "Ignored in the grace period: critical";

  private final VirtualTime time = new VirtualTime();
  private final SimulatedProbers probers = new SimulatedProbers(time);
  private final List<String> reported = new ArrayList<>();
  private final CheckListener listener =
      new CheckListener() {
        @Override
        public void report(CheckDefinition check, CheckStatus status, String output) {
          reported.add(status.text());
        }

        @Override
        public void reportInGracePeriod(CheckDefinition check, String output) {
          reported.add(output);
        }
      };
  private final CheckRunners runners =
      new CheckRunners(
          CheckSettings.DEFAULT,
          time,
          time,
          new SeededRandomSource(1),
          AliasSource.NONE,
          listener,
          probers);

  private static CheckDefinitionBuilder check() {
    return new CheckDefinitionBuilder().id("web").gracePeriod(ofSeconds(20));
  }

  private static CheckDefinitionBuilder periodic() {
    return check().tcp("127.0.0.1:80").interval(ofSeconds(10));
  }

  @Test
  void ignoresFailuresUntilItEnds() {
    probers.setResults(CRITICAL, CRITICAL, CRITICAL);
    runners.start(periodic().build());
    time.advance(ofSeconds(30));
    assertThat(reported).containsExactly(IGNORED, IGNORED, "critical");
  }

  @Test
  void endsWithTheFirstSuccess() {
    probers.setResults(PASSING, CRITICAL);
    runners.start(periodic().build());
    time.advance(ofSeconds(20));
    assertThat(reported).containsExactly("passing", "critical");
  }

  @Test
  void hidesFailuresFromTheThresholds() {
    probers.setResults(CRITICAL, PASSING);
    runners.start(periodic().thresholds(3, 0, 0).build());
    time.advance(ofSeconds(20));
    assertThat(reported).containsExactly(IGNORED, "passing");
  }

  @Test
  void startsAgainOnlyForAnotherDefinition() {
    probers.setResults(CRITICAL, CRITICAL, CRITICAL, CRITICAL);
    for (int i = 0; i < 3; i++) {
      runners.start(periodic().build().withDefaultToken("rotated " + i));
      time.advance(ofSeconds(10));
    }
    runners.start(periodic().tcp("127.0.0.1:81").build());
    time.advance(ofSeconds(10));
    assertThat(reported).containsExactly(IGNORED, IGNORED, "critical", IGNORED);
  }

  @Test
  void extendsTheFirstTtl() {
    runners.start(check().ttl(ofSeconds(5)).build());
    time.advance(ofSeconds(19));
    assertThat(reported).isEmpty();
    time.advance(ofSeconds(1));
    assertThat(reported).containsExactly("critical");
  }

  @Test
  void endsWithTheFirstHeartbeat() {
    runners.start(check().ttl(ofSeconds(5)).build());
    runners.heartbeat("web", PASSING, "");
    time.advance(ofSeconds(5));
    assertThat(reported).containsExactly("passing", "critical");
  }
}
