package org.consulkv.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.restore.UploadSpool;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class UploadFileTest {
  private static final int VALUE_BYTES = 100_000;

  @TempDir Path folder;

  private final VirtualTime time = new VirtualTime();

  private UploadFile spool(String path) {
    return new UploadFile(folder.resolve(path), 0, time, Runnable::run);
  }

  @Test
  void closesAReleasedFileOnlyAfterItsLastReader() {
    UploadFile spool = spool("upload");
    UploadSpool.Content part = spool.keep(Bytes.utf8("a part"));
    assertThat(folder).isEmptyDirectory();
    spool.release();

    for (int i = 0; i < 10; i++) {
      time.advance(Duration.ofMinutes(1));
      assertThat(part.read()).isEqualTo(Bytes.utf8("a part"));
    }
    time.advance(Duration.ofMinutes(5));
    assertThatThrownBy(part::read).isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void keepsAPartInTheHeapIfTheDiskFails() {
    assertThat(spool("missing/upload").keep(Bytes.utf8("a part")))
        .isEqualTo(new UploadSpool.InHeap(Bytes.utf8("a part")));
  }

  @Test
  void aRestoreOverTheSameKeysHoldsThemOnceAlsoAcrossALogSnapshot() throws IOException {
    var store = new Store();
    store.spoolUploadsIn(spool("upload"));
    for (int i = 0; i < 10; i++) {
      apply(store, new KvCommand.Set(Key.of("k" + i), Bytes.owning(new byte[VALUE_BYTES]), 0));
    }
    long before = store.bytes();
    byte[] file = image(store);
    apply(store, new RestoreCommand.Begin(1));
    int parts = Math.ceilDiv(file.length, VALUE_BYTES);
    for (int i = 0; i < parts; i++) {
      int end = Math.min(file.length, (i + 1) * VALUE_BYTES);
      Bytes part = Bytes.owning(Arrays.copyOfRange(file, i * VALUE_BYTES, end));
      apply(store, new RestoreCommand.Chunk(1, i, part));
    }
    assertThat(store.bytes()).isLessThan(before + VALUE_BYTES);

    var restarted = new Store();
    restarted.spoolUploadsIn(spool("upload"));
    restarted.restore(new ByteArrayInputStream(image(store)));
    assertThat(restarted.bytes()).isLessThan(before + VALUE_BYTES);

    for (Store each : List.of(store, restarted)) {
      apply(each, new KvCommand.DeleteTree(Key.of("")));
    }
    assertThat(store.bytes()).as("the upload keeps the deleted keys").isGreaterThan(before / 2);
    for (Store each : List.of(store, restarted)) {
      apply(each, new RestoreCommand.Commit(1, parts, null));
      assertThat(each.keys()).isEqualTo(10);
    }
    assertThat(image(restarted)).isEqualTo(image(store));
  }

  private static void apply(Store store, Command command) {
    var _ = store.apply(List.of(CommandCodec.encode(command)));
  }

  private static byte[] image(Store store) throws IOException {
    var out = new ByteArrayOutputStream();
    store.capture().writeTo(out);
    return out.toByteArray();
  }
}
