package org.consulkv.membership.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class CoordinateReporterTest {
  private final VirtualTime time = new VirtualTime();
  private int sent;
  private int nodes = 3;

  @Test
  void sendsTheCoordinatePeriodically() {
    try (CoordinateReporter _ = start()) {
      time.advance(CoordinateReporter.PERIOD.multipliedBy(2));
      assertThat(sent).isEqualTo(1);
      time.advance(CoordinateReporter.PERIOD.multipliedBy(20));
      assertThat(sent).isBetween(11, 22);
    }
  }

  @Test
  void stopsWhenClosed() {
    start().close();
    time.advance(CoordinateReporter.PERIOD.multipliedBy(4));
    assertThat(sent).isZero();
  }

  @Test
  void sendsLessOftenInALargeCluster() {
    nodes = CoordinateReporter.PER_SECOND * 60;
    try (CoordinateReporter _ = start()) {
      time.advance(Duration.ofMinutes(20));
      assertThat(sent).isBetween(10, 20);
    }
  }

  private CoordinateReporter start() {
    return new CoordinateReporter(time, new SeededRandomSource(7), () -> nodes, () -> sent++);
  }
}
