package org.consulkv.registry.sync;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogEntryWatchTest {
  private final VirtualTime time = new VirtualTime();
  private CompletableFuture<Long> entry = new CompletableFuture<>();
  private long index;
  private int syncs;

  private CatalogEntryWatch start(Runnable afterSync) {
    return CatalogEntryWatch.start(
        seen -> {
          entry =
              seen < index ? CompletableFuture.completedFuture(index) : new CompletableFuture<>();
          return entry;
        },
        time,
        new SeededRandomSource(1),
        Backoff.DEFAULT,
        () -> {
          syncs++;
          afterSync.run();
        });
  }

  private void change() {
    entry.complete(++index);
  }

  @ParameterizedTest
  @CsvSource({"20, 1", "100, 10"})
  void syncsWithinASecondInABurstAndInALongSeries(int changes, int pauseSeconds) {
    try (CatalogEntryWatch _ = start(() -> {})) {
      for (int i = 1; i <= changes; i++) {
        change();
        time.advance(ofSeconds(1));
        assertThat(syncs).isEqualTo(i);
        time.advance(ofSeconds(pauseSeconds));
      }
    }
  }

  @Test
  void slowsDownIfAnotherAgentOverwritesEachSync() {
    try (CatalogEntryWatch _ = start(this::change)) {
      change();
      time.advance(ofMinutes(10));

      assertThat(syncs).isBetween(10, 150);
    }
  }
}
