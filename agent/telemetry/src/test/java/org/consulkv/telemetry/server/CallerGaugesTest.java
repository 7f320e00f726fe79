package org.consulkv.telemetry.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.server.engine.load.CallerRates;
import org.junit.jupiter.api.Test;

class CallerGaugesTest {
  @Test
  void namesTenCallersAndSumsTheRest() {
    List<CallerRates> callers =
        IntStream.rangeClosed(1, 13)
            .mapToObj(rate -> new CallerRates("address", "10.0.0." + rate, "", 0, rate, 0, 0, 0, 0))
            .toList();

    assertThat(CallerGauges.heaviest(callers, CallerRates::requests))
        .hasSize(11)
        .containsEntry("address:10.0.0.13", 13.0)
        .containsEntry("other", 6.0);
  }
}
