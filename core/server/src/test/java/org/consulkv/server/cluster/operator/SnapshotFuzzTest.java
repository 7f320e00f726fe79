package org.consulkv.server.cluster.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.Table;
import org.consulkv.state.store.Store;
import org.consulkv.state.store.Tables;
import org.consulkv.testkit.fuzz.Corpus;
import org.consulkv.testkit.fuzz.FuzzTarget;
import org.junit.jupiter.api.Named;

/// Our snapshots: the archive, and the state in it. The target adds compression and checksums.
public class SnapshotFuzzTest extends FuzzTarget {
  private static final Path SPOOL = Path.of(System.getProperty("java.io.tmpdir"));
  private static final int MAX_SEED_BYTES = 3000;

  @Override
  protected void decode(byte[] input) throws Exception {
    Named named = Named.of(input);
    byte[] content = named.content().shared();
    switch (named.name()) {
      case "tar" ->
          attempt(
              ApiException.class,
              () -> UploadedSnapshot.receive(gzip(content), SPOOL),
              UploadedSnapshot::close);
      case "file" -> state(content);
      default -> state(fileWith(content));
    }
  }

  private static void state(byte[] file) throws Exception {
    attempt(
        IOException.class,
        () ->
            StateImage.restoreSize(
                new Store().snapshot(), new ByteArrayInputStream(file), 256 << 20));
    attempt(
        IOException.class,
        () -> restore(file),
        store -> {
          byte[] saved = save(store);
          assertThat(save(restore(saved))).isEqualTo(saved);
        });
  }

  private static Store restore(byte[] file) throws IOException {
    var store = new Store(16, 1 << 20, Runnable::run);
    store.restore(new ByteArrayInputStream(file));
    return store;
  }

  private static byte[] save(Store store) throws IOException {
    var out = new ByteArrayOutputStream();
    store.capture().writeTo(out);
    return out.toByteArray();
  }

  private static byte[] fileWith(byte[] block) {
    var checksum = new CRC32C();
    checksum.update(block);
    return ByteBuffer.allocate(24 + block.length)
        .put("CKVSNAP1".getBytes(UTF_8))
        .putInt(block.length)
        .putInt((int) checksum.getValue())
        .put(block)
        .array();
  }

  private static InputStream gzip(byte[] content) throws IOException {
    var out = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(out)) {
      gzip.write(content);
    }
    return new ByteArrayInputStream(out.toByteArray());
  }

  private static byte[] recordedState(String archive) throws IOException {
    try (InputStream in = Files.newInputStream(Corpus.file(archive));
        UploadedSnapshot upload = UploadedSnapshot.receive(in, SPOOL);
        InputStream state = upload.open()) {
      return state.readAllBytes();
    }
  }

  @Override
  protected List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    Snapshot recorded = restore(recordedState("tests/releases/1.0.0/backup.snap")).snapshot();
    for (Table<?> table : Tables.SCHEMA.tables()) {
      addRows(recorded, table, seeds);
    }
    seeds.add(Named.input("file", save(new Store())));
    var archive = new ByteArrayOutputStream();
    SnapshotArchive.of(new Store().capture(), 1, 1, List.of(), "allow", Instant.EPOCH)
        .writeTo(archive);
    try (var tar = new GZIPInputStream(new ByteArrayInputStream(archive.toByteArray()))) {
      seeds.add(Named.input("tar", tar.readAllBytes()));
    }
    return seeds;
  }

  private static <T> void addRows(Snapshot state, Table<T> table, List<byte[]> seeds)
      throws IOException {
    for (T row : state.rows(table).toList().stream().limit(12).toList()) {
      var out = new ByteArrayOutputStream();
      var writer = new StateImage.Writer(out, state.version(), state.index(), 1);
      writer.row(table, row);
      writer.finish();
      if (out.size() < MAX_SEED_BYTES) {
        seeds.add(Named.input("", Arrays.copyOfRange(out.toByteArray(), 16, out.size() - 8)));
      }
    }
  }
}
