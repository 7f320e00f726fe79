package org.consulkv.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.consulkv.server.TestServer;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.membership.FakeClusterMembers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WritesToAFullServerTest {
  private static final String VALUE = "x".repeat(10_000);

  private final FakeHeap heap = new FakeHeap(1_000_000, 100_000);
  private final TestServer one = new TestServer(new FakeClusterMembers(), heap);
  private int written;

  @BeforeEach
  void fill() {
    heap.rowBytes = one.store::bytes;
    while (written < 1000) {
      try {
        one.put("key" + written, VALUE);
      } catch (java.util.concurrent.CompletionException full) {
        return;
      }
      written++;
    }
  }

  @Test
  void areRefusedBeforeTheHeapIsFull() {
    assertThat(written).isBetween(50, 70);
  }

  @Test
  void neverEnterTheLog() {
    long index = one.store.snapshot().index();

    assertThatThrownBy(() -> one.put("another", VALUE)).hasCauseInstanceOf(ApiException.class);

    assertThat(one.store.snapshot().index()).isEqualTo(index);
  }

  @Test
  void succeedAgainAfterDeletions() {
    for (int i = 0; i < 20; i++) {
      assertThat(one.delete("key" + i)).isTrue();
    }

    assertThat(one.put("another", VALUE)).isTrue();
    assertThat(one.get("another")).isPresent();
  }
}
