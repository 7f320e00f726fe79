package org.consulkv.faults.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.workload.FaultyFakeServer.Fault;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@FaultTier
class LoadTest {
  private static final int CLIENTS = 8;
  private static final int OPERATIONS = 2_500;
  private static final int RUNS = 8;

  @Test
  void acceptsACorrectServer() throws Throwable {
    runAgainst(Fault.NONE, 1).call();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void detectsAServerThat(Fault fault) {
    // A run may end before its clients encountered the fault, so several runs must miss it.
    Throwable found = null;
    for (long seed = 1; seed <= RUNS && found == null; seed++) {
      found = catchThrowable(runAgainst(fault, seed));
    }
    assertThat(found).isInstanceOf(AssertionError.class);
  }

  private static ThrowingCallable runAgainst(Fault fault, long seed) {
    return () -> {
      try (var server = new FaultyFakeServer(fault);
          Load load = Load.start(server, CLIENTS, seed)) {
        Await.until(TimeLimits.HANG, () -> load.done() > OPERATIONS, () -> "answers");
        load.stop();
        load.check();
      }
    };
  }
}
