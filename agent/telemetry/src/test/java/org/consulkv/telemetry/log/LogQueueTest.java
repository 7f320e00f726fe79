package org.consulkv.telemetry.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LogQueueTest {
  private final List<String> written = new ArrayList<>();

  @Test
  void dropsAndCountsWhatDoesNotFitWhileTheOutputHangs() {
    var entered = new CompletableFuture<Void>();
    var released = new CompletableFuture<Void>();
    var queue =
        new LogQueue(
            line -> {
              entered.complete(null);
              released.join();
              written.add(line.strip());
            },
            count -> "dropped " + count);
    queue.add("first");
    entered.join();
    for (int i = 0; i < 5; i++) {
      queue.add(i + " ".repeat(LogQueue.MAX_CHARACTERS / 2));
    }
    released.complete(null);
    queue.flushed().join();
    queue.add("last");
    queue.flushed().join();
    assertThat(written).containsExactly("first", "0", "1", "dropped 3", "last");
  }

  @Test
  void countsLinesThatCouldNotBeWritten() {
    var full = new AtomicBoolean(true);
    var queue =
        new LogQueue(
            line -> {
              if (full.get()) {
                throw new IOException("no space left");
              }
              written.add(line);
            },
            count -> "dropped " + count);
    queue.add("a");
    queue.add("b");
    queue.flushed().join();
    full.set(false);
    queue.add("c");
    queue.flushed().join();
    assertThat(written).containsExactly("dropped 2", "c");
  }
}
