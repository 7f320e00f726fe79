package org.consulkv.server.discovery.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.consulkv.testkit.time.SeededRandomSource;
import org.junit.jupiter.api.Test;

class LeaderFencesTest {
  private long term = 1;
  private final LeaderFences fences = new LeaderFences(() -> term, new SeededRandomSource(1));

  @Test
  void revokesAtOnceButRenewsOnlyAfterRunningWrites() {
    long old = fences.renew("a").join();
    var write = new CompletableFuture<Void>();
    var _ = fences.admit("a", old, () -> write);

    var _ = fences.renew("A");
    assertThat(admits("a", old)).isFalse();
    CompletableFuture<Long> renewed = fences.renew("a");
    assertThat(renewed).isNotDone();
    assertThat(fences.renew("b")).isCompleted();

    write.completeExceptionally(new IllegalStateException());
    assertThat(admits("a", renewed.resultNow())).isTrue();
  }

  @Test
  void refusesAFenceOfAnEarlierTerm() {
    long fence = fences.renew("a").join();
    term++;
    assertThat(admits("a", fence)).isFalse();
  }

  @Test
  void admitsWritesWithoutAFence() {
    var _ = fences.renew("a");
    assertThat(admits("a", LeaderFences.NONE)).isTrue();
  }

  private boolean admits(String node, long fence) {
    return !fences.admit(node, fence, () -> completedFuture(null)).isCompletedExceptionally();
  }
}
