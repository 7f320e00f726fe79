package org.consulkv.server.discovery.removal;

import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.server.discovery.removal.RemovalBrake.Kind.INSTANCES;
import static org.consulkv.server.discovery.removal.RemovalBrake.Kind.KEYS;

import java.time.Duration;
import java.util.List;
import org.consulkv.server.discovery.removal.RemovalBrake.Group;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemovalBrakeTest {
  private final VirtualTime time = new VirtualTime();
  private final RemovalBrake brake = new RemovalBrake(time);

  RemovalBrakeTest() {
    brake.configure(new BrakeSettings(50, 3, ofHours(2)));
  }

  private void fails(String service, int failing, int total) {
    brake.update(INSTANCES, List.of(new Group(service, failing, total)));
  }

  @ParameterizedTest
  @CsvSource({"2, 2, false", "3, 3, true", "3, 5, true", "3, 6, false", "51, 100, true"})
  void engagesAboveTheShareAndFromTheMinimum(int failing, int total, boolean holds) {
    fails("Web", failing, total);
    assertThat(brake.holdBack(INSTANCES, "wEB")).isEqualTo(holds);
    assertThat(brake.holdBack(INSTANCES, "db")).isFalse();
  }

  @Test
  void theGroupOfAllHoldsEveryGroupOfItsKind() {
    fails(RemovalBrake.ALL, 9, 10);
    assertThat(brake.holdBack(INSTANCES, "db")).isTrue();
    assertThat(brake.holdBack(KEYS, "db/")).isFalse();
  }

  @Test
  void reportsAGroupOnlyAfterItHasHeldBackARemoval() {
    fails("web", 3, 3);
    assertThat(brake.holds(INSTANCES)).isEmpty();
    assertThat(brake.holdBack(INSTANCES, "web")).isTrue();
    assertThat(brake.holds(INSTANCES))
        .containsExactly(
            new RemovalBrake.Hold(INSTANCES, new Group("web", 3, 3), time.now(), false));
  }

  @Test
  void givesTheLastMembersOfAGroupTimeToRecover() {
    fails("web", 9, 10);
    fails("web", 4, 10);
    time.advance(RemovalBrake.RELEASE_DELAY.minusNanos(1));
    fails("web", 1, 10);
    assertThat(brake.holdBack(INSTANCES, "web")).isTrue();
    assertThat(brake.holds(INSTANCES)).singleElement().matches(RemovalBrake.Hold::recovering);

    time.advance(Duration.ofNanos(1));
    assertThat(brake.holdBack(INSTANCES, "web")).isFalse();
    assertThat(brake.holds(INSTANCES)).isEmpty();
  }

  @Test
  void givesUpAfterTheLongestHoldUntilTheGroupHasRecovered() {
    brake.update(KEYS, List.of(new Group("web/", 3, 3)));
    time.advance(ofHours(5));
    assertThat(brake.holdBack(KEYS, "web/")).isTrue();
    time.advance(ofHours(2));
    brake.update(KEYS, List.of(new Group("web/", 3, 3)));
    assertThat(brake.holdBack(KEYS, "web/")).isFalse();
    assertThat(brake.holds(KEYS)).isEmpty();

    brake.update(KEYS, List.of(new Group("web/", 0, 3)));
    time.advance(RemovalBrake.RELEASE_DELAY);
    brake.update(KEYS, List.of(new Group("web/", 3, 3)));
    assertThat(brake.holdBack(KEYS, "web/")).isTrue();
  }

  @Test
  void reportsAHoldOfInstancesForAsLongAsAgentsAsk() {
    fails("web", 3, 3);
    for (int minute = 0; minute < 180; minute++) {
      assertThat(brake.holdBack(INSTANCES, "web")).isTrue();
      time.advance(Duration.ofMinutes(1));
      assertThat(brake.holds(INSTANCES)).hasSize(1);
    }

    time.advance(RemovalBrake.QUERY_LIFETIME);
    assertThat(brake.holds(INSTANCES)).isEmpty();

    assertThat(brake.holdBack(INSTANCES, "web")).isTrue();
    assertThat(brake.holds(INSTANCES)).map(RemovalBrake.Hold::since).containsExactly(time.now());
  }

  @Test
  void releasesAtOnceWhenItIsTurnedOff() {
    fails("web", 3, 3);
    brake.configure(BrakeSettings.OFF);
    assertThat(brake.holdBack(INSTANCES, "web")).isFalse();
  }
}
