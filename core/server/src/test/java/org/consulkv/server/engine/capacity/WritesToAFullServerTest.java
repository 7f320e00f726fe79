package org.consulkv.server.engine.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.TestServer;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.discovery.membership.FakeClusterMembers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.consulkv.state.restore.RestoreCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
  void includeNewBindingsButNotTheirRemoval() {
    var large =
        new Binding(
            List.of(),
            new Binding.OwnCheck("n", "tcp", "h:1", Bytes.utf8(VALUE), Duration.ZERO, "critical"),
            Duration.ZERO);
    Key key = Key.of("key0");

    assertThatThrownBy(() -> one.run(new KvWrites.Bind(key, large)).join())
        .hasCauseInstanceOf(ApiException.class);
    assertThat(one.run(new KvWrites.Bind(key, Binding.NONE)).join()).isTrue();
  }

  @Test
  void includeARestoreOnlyIfMoreThanAnAbandonedUploadFillsTheMemory(@TempDir Path spool)
      throws IOException {
    var source = new TestServer();
    source.put("restored", VALUE.repeat(10));
    var archive = new ByteArrayOutputStream();
    source.server.capability(SnapshotOperations.class).save().writeTo(archive);
    Supplier<CompletableFuture<?>> run =
        () ->
            one.run(
                new SnapshotOperations.Restore(
                    new ByteArrayInputStream(archive.toByteArray()), spool, false));
    assertThatThrownBy(() -> run.get().join()).hasMessageContaining("nearly full");
    for (int i = 0; i < written; i++) {
      one.delete("key" + i);
    }
    one.server.writes().propose(new RestoreCommand.Begin(1)).join();
    one.server
        .writes()
        .propose(new RestoreCommand.Chunk(1, 0, Bytes.owning(new byte[450_000])))
        .join();

    run.get().join();

    assertThat(one.get("restored")).isPresent();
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
