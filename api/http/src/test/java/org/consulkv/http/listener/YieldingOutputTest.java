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

class YieldingOutputTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// Threads that only yield stay in the queue of their carrier, which then takes no new thread.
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
      assertThat(CompletableFuture.supplyAsync(() -> true, Thread::startVirtualThread))
          .succeedsWithin(TIMEOUT);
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
