package org.consulkv.protocol.presence;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatScheduleTest {
  @ParameterizedTest
  @CsvSource({
    "PT5S, PT5S, PT0S, PT5S",
    "PT5S, PT1M, PT1M, PT5S", // Retry-After delays no heartbeat
    "PT5S, PT5S, PT1S, PT1S", // the presence request is repeated
    "PT1H, PT1H, PT0S, PT10S" // silence is noticed
  })
  void pausesUntilTheNextDuty(Duration interval, Duration beat, Duration open, Duration pause) {
    var schedule = new HeartbeatSchedule(interval, 0, 0).beatAfter(beat, 0).openAfter(open, 0);

    assertThat(schedule.pause(0, 0)).isEqualTo(pause);
  }
}
