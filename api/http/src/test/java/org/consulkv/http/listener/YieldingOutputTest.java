package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("occupies all carriers of virtual threads")
class YieldingOutputTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// Each new thread is started by another platform thread, so that they use all queues of the
  /// scheduler and not only that of the writers.
  @Test
  void writersThatNeverBlockLetNewThreadsStart() {
    var ended = new AtomicBoolean();
    var writing = new CompletableFuture<Boolean>();
    int writers = 8 * Runtime.getRuntime().availableProcessors();
    var started = new AtomicInteger();
    // Started by a virtual thread, they begin in the queues of the carriers.
    Thread.startVirtualThread(() -> {
      for (int i = 0; i < writers; i++) {
        Thread.startVirtualThread(() -> {
          if (started.incrementAndGet() == writers) {
            writing.complete(true);
          }
          writeUntil(ended);
        });
      }
    });

    try {
      assertThat(writing).succeedsWithin(TIMEOUT);
      var chain = writing;
      for (int i = 0; i < 100; i++) {
        chain =
            chain.thenApplyAsync(
                same -> same,
                task -> Thread.ofPlatform().start(() -> Thread.startVirtualThread(task)));
      }
      assertThat(chain).succeedsWithin(TIMEOUT);
    } finally {
      ended.set(true);
    }
  }

  private static void writeUntil(AtomicBoolean ended) {
    byte[] piece = new byte[HttpLimits.PIECE_BYTES];
    try (var out = new YieldingOutput(OutputStream.nullOutputStream())) {
      while (!ended.get()) {
        out.write(piece, 0, piece.length);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
