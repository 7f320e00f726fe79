package org.consulkv.consensus.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class RequestCoalescerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final VirtualTime time = new VirtualTime();
  private final List<CompletableFuture<String>> sent = new ArrayList<>();
  private final RequestCoalescer<String> coalescer = coalescer();

  private RequestCoalescer<String> coalescer() {
    return new RequestCoalescer<>(
        () -> {
          var response = new CompletableFuture<String>();
          sent.add(response);
          return response;
        },
        time,
        TIMEOUT,
        () -> new IllegalStateException("timed out"));
  }

  @Test
  void returnsTheResponseToARequestThatWasSentAfterTheCall() {
    var first = coalescer.join();
    var second = coalescer.join();
    var third = coalescer.join();
    assertThat(sent).hasSize(1);

    sent.get(0).complete("old");
    assertThat(first).isCompletedWithValue("old");
    assertThat(second).isNotDone();
    assertThat(sent).hasSize(2);

    sent.get(1).complete("new");
    assertThat(second).isCompletedWithValue("new");
    assertThat(third).isCompletedWithValue("new");
    assertThat(sent).as("no callers are left").hasSize(2);
  }

  @Test
  void failsOnlyTheCallersOfARequestThatTimesOut() {
    var first = coalescer.join();
    var second = coalescer.join();

    time.advance(TIMEOUT);
    assertThat(first).isCompletedExceptionally();
    sent.get(1).complete("answer");

    assertThat(second).isCompletedWithValue("answer");
    assertThat(coalescer.join()).isNotDone();
    assertThat(sent).hasSize(3);
  }

  @Test
  void cancelsTheTimeoutOfAnsweredRequests() {
    for (int i = 0; i < 10; i++) {
      var _ = coalescer.join();
      sent.getLast().complete("answer");
    }
    assertThat(time.pending()).isZero();
  }

  /// Without a leader every request fails immediately while more callers arrive.
  @Test
  void handlesManyRequestsThatFailImmediately() {
    int callers = 20_000;
    var waiting = new ArrayList<CompletableFuture<String>>();
    var failing = new FailingRequests(callers, waiting);

    waiting.add(failing.coalescer.join());

    assertThat(waiting.stream().filter(CompletableFuture::isCompletedExceptionally).count())
        .isEqualTo(callers);
  }

  /// Adds another caller during each request.
  private final class FailingRequests {
    final RequestCoalescer<String> coalescer;
    private int left;

    FailingRequests(int callers, List<CompletableFuture<String>> waiting) {
      left = callers;
      coalescer =
          new RequestCoalescer<>(
              () -> {
                if (--left > 0) {
                  waiting.add(join());
                }
                throw new IllegalStateException("no leader");
              },
              time,
              TIMEOUT,
              () -> new IllegalStateException("timed out"));
    }

    private CompletableFuture<String> join() {
      return coalescer.join();
    }
  }
}
