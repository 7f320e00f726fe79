package org.consulkv.interop.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.fuzz.FuzzTarget;

/// The `state.bin` of Consul. A state that was imported can be exported and imported again.
public class ConsulSnapshotFuzzTest extends FuzzTarget {
  private static final int MAX_SEED_BYTES = 4000;
  private static final int SEEDS_PER_TYPE = 16;

  private final ConsulImport.Target target =
      ConsulImport.Target.replacing(new Store().snapshot(), KeyEncryption.NONE);

  @Override
  protected void decode(byte[] input) throws Exception {
    attempt(
        IOException.class,
        () ->
            RecordPrinter.print(new ByteArrayInputStream(input), OutputStream.nullOutputStream()));
    attempt(
        IOException.class,
        () -> imported(input),
        state ->
            attempt(
                ApiException.class,
                () -> exported(state),
                file ->
                    assertThat(imported(file).rows(KvTable.TABLE).toList())
                        .isEqualTo(state.rows(KvTable.TABLE).toList())));
  }

  private Snapshot imported(byte[] file) throws IOException {
    var image = new ByteArrayOutputStream();
    var _ = ConsulImport.convert(new ByteArrayInputStream(file), target, image);
    var store = new Store(16, 1 << 20, Runnable::run);
    store.restore(new ByteArrayInputStream(image.toByteArray()));
    return store.snapshot();
  }

  private static byte[] exported(Snapshot state) throws IOException {
    var out = new ByteArrayOutputStream();
    ConsulExport.write(state, KeyEncryption.NONE, ConsulExport.Target.DEFAULT, out);
    return out.toByteArray();
  }

  /// Returns single records of a real snapshot, each after the header.
  @Override
  protected List<byte[]> seeds() throws IOException, MalformedException {
    Bytes file = Bytes.owning(ConsulFormatTest.recorded());
    var in = new MsgReader(file, 32);
    var _ = in.value();
    Bytes header = file.slice(0, file.length() - in.remaining());
    List<byte[]> seeds = new ArrayList<>();
    int[] counts = new int[256];
    while (in.remaining() > 0) {
      int start = file.length() - in.remaining();
      int type = in.type();
      var _ = in.value();
      Bytes record = file.slice(start, file.length() - in.remaining());
      if (record.length() < MAX_SEED_BYTES && counts[type]++ < SEEDS_PER_TYPE) {
        seeds.add(header.concat(record).shared());
      }
    }
    return seeds;
  }
}
