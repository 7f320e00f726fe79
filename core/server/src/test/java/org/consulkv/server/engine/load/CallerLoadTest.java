package org.consulkv.server.engine.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class CallerLoadTest {
  private static final CallerId APP = CallerId.ofToken("app");

  private final VirtualTime time = new VirtualTime();
  private final CallerLoad load = new CallerLoad(time);

  @Test
  void reportsRatesPerSecondWithTheBusiestCallerFirst() {
    read(CallerId.ofAddress("10.0.0.1"), 50);
    CallerLoad.Counters app = load.of(APP);
    app.countRequest(true);
    app.countRefusal();
    app.addBusySince(app.nowNanos() - 10_000_000_000L);
    app.addWaiting(1);
    time.advance(CallerLoad.INTERVAL);

    assertThat(load.rates())
        .containsExactly(
            new CallerRates("token", "app", "", 0, 0, 0.2, 0.2, 2, 1),
            new CallerRates("address", "10.0.0.1", "", 0, 10, 0, 0, 0, 0));
  }

  @Test
  void forgetsOldRequestsButNotQueriesThatStillWait() {
    read(CallerId.ofAddress("10.0.0.1"), 50);
    read(APP, 50);
    load.of(APP).addWaiting(1);
    passIntervals(2);
    assertThat(load.rates()).map(CallerRates::reads).containsExactly(5.0, 5.0);

    passIntervals(1);

    assertThat(load.rates()).containsExactly(new CallerRates("token", "app", "", 0, 0, 0, 0, 0, 1));
  }

  @Test
  void findsAHeavyCallerThatStartsDuringAFloodOfAddresses() {
    for (int address = 0; address < 100_000; address++) {
      read(CallerId.ofAddress("2001:db8::" + address), 1);
      read(APP, address < 50_000 ? 0 : 1);
    }
    time.advance(CallerLoad.INTERVAL);

    List<CallerRates> rates = load.rates();
    assertThat(rates).hasSizeLessThanOrEqualTo(CallerLoad.MAX_CALLERS + 1);
    assertThat(rates).map(CallerRates::kind).startsWith(CallerRates.OTHER, CallerRates.TOKEN);
    assertThat(rates.get(1).reads()).isBetween(9_000.0, 10_000.0);
    assertThat(rates.stream().mapToDouble(CallerRates::reads).sum())
        .isCloseTo(30_000, within(0.01));
  }

  private void read(CallerId caller, int times) {
    for (int i = 0; i < times; i++) {
      load.of(caller).countRequest(false);
    }
  }

  private void passIntervals(int count) {
    for (int i = 0; i < count; i++) {
      time.advance(CallerLoad.INTERVAL);
      load.sample();
    }
  }
}
