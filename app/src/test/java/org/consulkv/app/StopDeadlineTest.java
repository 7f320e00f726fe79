package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;

class StopDeadlineTest {
  private final CompletableFuture<Boolean> halted = new CompletableFuture<>();

  @Test
  void printsTheThreadsAndEndsTheProcess() throws Exception {
    var errors = new ByteArrayOutputStream();

    expire(errors);

    Await.until(() -> errors.toString(UTF_8).contains("\nstop-deadline "));
    assertThat(errors.toString(UTF_8)).startsWith("==> The agent did not stop within");
  }

  @Test
  void endsTheProcessEvenIfPrintingHangs() throws Exception {
    expire(
        new OutputStream() {
          @Override
          public void write(int ignored) {
            halted.join();
          }
        });
  }

  private void expire(OutputStream errors) throws Exception {
    var printed = new PrintStream(errors, true, UTF_8);
    try (var deadline = new StopDeadline(Duration.ZERO, printed, () -> halted.complete(true))) {
      deadline.start();

      assertThat(halted.get(30, SECONDS)).isTrue();
    }
  }
}
