package org.consulkv.routing.router;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OpenCallsTest {
  private final OpenCalls<Integer> calls = new OpenCalls<>();

  @Test
  void visitsTheOpenCallsFromTheOldestToTheNewest() {
    for (int i = 0; i < 100; i++) {
      calls.add(i % 10 == 0 ? new CompletableFuture<>() : CompletableFuture.completedFuture(i), i);
    }
    List<Integer> visited = new ArrayList<>();

    calls.forEach((_, number) -> visited.add(number));

    assertThat(visited).isEqualTo(IntStream.range(0, 10).map(i -> 10 * i).boxed().toList());
  }

  @Test
  void forgetsACallThatHasEnded() {
    calls.add(new CompletableFuture<>(), 1);
    assertThat(calls.hasAny()).isTrue();

    calls.forEach((result, _) -> result.cancel(false));

    assertThat(calls.hasAny()).isFalse();
  }
}
