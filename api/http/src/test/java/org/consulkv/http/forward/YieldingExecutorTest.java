package org.consulkv.http.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class YieldingExecutorTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final YieldingExecutor executor = new YieldingExecutor(channel.eventLoop());
  private final List<String> ran = new ArrayList<>();

  private Runnable task(String name, long micros) {
    return () -> {
      ran.add(name);
      channel.advanceTimeBy(micros, TimeUnit.MICROSECONDS);
    };
  }

  @Test
  void otherTasksOfTheLoopOvertakeABacklog() {
    channel.freezeTime();

    executor.execute(task("first", 600));
    executor.execute(task("slow", 600));
    executor.execute(() -> {
      task("second", 0).run();
      executor.execute(task("third", 0));
    });
    channel.eventLoop().execute(task("other", 0));
    runLoop();
    executor.execute(task("later", 0));
    runLoop();

    assertThat(ran).containsExactly("first", "slow", "second", "other", "third", "later");
  }

  @Test
  void continuesAfterATaskHasFailed() {
    channel.freezeTime();
    executor.execute(() -> {
      throw new StackOverflowError();
    });
    executor.execute(task("next", 0));

    assertThatThrownBy(this::runLoop).isInstanceOf(StackOverflowError.class);
    runLoop();

    assertThat(ran).containsExactly("next");
  }

  private void runLoop() {
    do {
      channel.runPendingTasks();
    } while (channel.hasPendingTasks());
  }
}
