package org.consulkv.consensus.replica;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.RecordingStateMachine;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.LaterVersionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaTest {
  private static final int ENTRIES = 50_000;
  private static final int READERS = 4;

  private final Replica<Long> replica =
      new Replica<>(
          new RecordingStateMachine(),
          failure -> {
            throw new AssertionError(failure);
          });

  /// Readers wait for the entry that is being applied at that moment.
  @Test
  void completesEveryWaitingReader() throws Exception {
    List<Future<?>> readers = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(READERS)) {
      for (int i = 0; i < READERS; i++) {
        readers.add(threads.submit(this::read));
      }
      for (int index = 0; index <= ENTRIES; index++) {
        replica.skip(TermIndex.valueOf(1, index));
      }
      for (Future<?> reader : readers) {
        reader.get(30, SECONDS);
      }
    }
  }

  @Test
  void showsProgressBeforeARestoreIsComplete(@TempDir Path directory) throws IOException {
    var later = new RecordingStateMachine();
    var _ = later.apply(List.of(Bytes.utf8(RecordingStateMachine.OF_A_LATER_RELEASE)));
    var snapshot = new SnapshotFiles(directory).write(later.capture(), TermIndex.valueOf(1, 1));
    long before = replica.progress();

    assertThatThrownBy(() -> replica.restore(snapshot)).isInstanceOf(LaterVersionException.class);

    assertThat(replica.applied()).isEqualTo(TermIndex.INITIAL_VALUE);
    assertThat(replica.progress()).isNotEqualTo(before);
  }

  private void read() {
    long applied = 0;
    while (applied < ENTRIES) {
      applied = replica.applied().getIndex();
      replica.reached(Math.min(ENTRIES, applied + 1)).orTimeout(20, SECONDS).join();
    }
  }
}
