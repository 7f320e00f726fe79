package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ReadBarrierTest {
  private final VirtualTime time = new VirtualTime();
  private final Store store = new Store();
  private final DirectLog<Outcome> log = new DirectLog<>(store);
  private final ReadBarrier reads =
      new ReadBarrier(
          log,
          store,
          new LeaderRetry(time, time, new SeededRandomSource(1), Duration.ofSeconds(7), 2));

  @Test
  void doesNotTrustTheStateOfANewLeaderUntilItHasAppliedItsLog() {
    var applied = new CompletableFuture<Void>();
    log.beforeBarrier(() -> applied);
    log.lead(true);
    CompletableFuture<Void> caughtUp = reads.catchUp();

    assertThat(reads.isUnconfirmed()).isTrue();

    applied.complete(null);

    assertThat(caughtUp).isCompleted();
    assertThat(reads.isUnconfirmed()).isFalse();
  }
}
