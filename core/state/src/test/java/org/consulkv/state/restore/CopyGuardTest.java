package org.consulkv.state.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.restore.RestoreCommand.Begin;
import org.consulkv.state.restore.RestoreCommand.Chunk;
import org.consulkv.state.restore.RestoreCommand.Commit;
import org.consulkv.state.restore.RestoreCommand.Copy;
import org.consulkv.state.store.CommandCodec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CopyGuardTest {
  private static final Copy GUARDED = new Copy(false, List.of(), 0);
  private static final Outcome RESTORED = new RestoreOutcome.Restored();
  private static final Command WRITE = new KvCommand.Set(Key.of("new"), Bytes.utf8("1"), 0);

  private final TestStore old = new TestStore();
  private final TestStore next = new TestStore();

  @BeforeEach
  void copyOnce() {
    old.put("old", "1");
    next.put("before", "the first copy");
    assertThat(upload(GUARDED)).isEqualTo(RESTORED);
  }

  /// @param meanwhile commands between the upload and its commit
  private Outcome upload(@Nullable Copy copy, Command... meanwhile) {
    next.apply(new Begin(7), new Chunk(7, 0, Bytes.owning(old.image())));
    List.of(meanwhile).forEach(next::apply);
    return next.apply(new Commit(7, 1, copy));
  }

  @Test
  void refusesToUndoAChangeDuringTheUpload() {
    assertThat(upload(GUARDED, WRITE)).isEqualTo(new RestoreOutcome.Conflict(List.of("kvs")));
    assertThat(next.value("new")).isPresent();
  }

  @Test
  void remembersChangesAcrossALogSnapshotUntilTheyAreOverwritten() throws IOException {
    next.register("external");
    next.restore(next.image());
    assertThat(upload(GUARDED)).isEqualTo(new RestoreOutcome.Conflict(List.of("nodes")));
    assertThat(upload(new Copy(true, List.of(), 0))).isEqualTo(RESTORED);
    assertThat(upload(GUARDED)).isEqualTo(RESTORED);
  }

  @Test
  void ignoresAutomaticCommandsAndThoseThatChangeNothing() {
    var _ = next.store.apply(List.of(CommandCodec.automatic(CommandCodec.encode(WRITE))));
    assertThat(next.value("new")).isPresent();
    next.apply(new KvCommand.CompareAndSet(Key.of("old"), Bytes.EMPTY, 0, 0));
    assertThat(upload(GUARDED)).isEqualTo(RESTORED);
  }

  @Test
  void countsARestoreAsAChange() {
    assertThat(upload(null)).isEqualTo(RESTORED);
    assertThat(upload(GUARDED)).isInstanceOf(RestoreOutcome.Conflict.class);
  }

  @Test
  void permitsChangesOfAKeptTableOnlyBeforeItWasTaken() {
    next.apply(WRITE);
    assertThat(upload(new Copy(false, List.of("kvs"), next.index()))).isEqualTo(RESTORED);
    assertThat(upload(new Copy(true, List.of("kvs"), next.index()), WRITE))
        .isEqualTo(new Outcome.Failed("keys changed during the copy; try again"));
  }
}
