package org.consulkv.routing.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.junit.jupiter.api.Test;

class CallWorkersTest {
  @Test
  void refusesTheBacklogOfOneCallerAndStartsTheCallOfAnother() {
    var proceed = new CompletableFuture<Boolean>();
    CompletableFuture<?> last = proceed;
    CompletableFuture<String> other;
    try {
      for (int i = 0; i < 10_000 && !last.isDone(); i++) {
        last = CallWorkers.PROCESS.start(CallerId.ofToken("noisy"), proceed::join);
      }
      other =
          CallWorkers.PROCESS.compose(
              CallerId.ofToken("other"), () -> CompletableFuture.completedFuture("served"));
    } finally {
      proceed.complete(true);
    }

    assertThat(last)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("too many long calls of this caller");
    assertThat(other.join()).isEqualTo("served");
  }
}
