package org.consulkv.state.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.TestStore.ALICE;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand.Begin;
import org.consulkv.state.restore.RestoreCommand.Chunk;
import org.consulkv.state.restore.RestoreCommand.Commit;
import org.consulkv.state.session.SessionQueries;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestoreApplyTest {
  private final TestStore source = new TestStore();
  private final TestStore driver = new TestStore();

  @BeforeEach
  void twoStates() {
    source.put("a", "from the snapshot");
    for (int i = 0; i < 20; i++) {
      driver.put("a", "before " + i);
    }
    driver.put("b", "before");
  }

  @Test
  void replacesTheWholeState() {
    assertThat(upload(source.image(), 3)).isEqualTo(new RestoreOutcome.Restored());
    assertThat(driver.values()).isEqualTo(source.values());
  }

  @Test
  void keepsTheIndexesOfTheSnapshotAndGivesNewChangesGreaterOnes() {
    long before = driver.index();
    Indexed<?> saved = KvQueries.get(source.store.snapshot(), WatchSet.NONE, Key.of("a"));
    upload(source.image(), 1);
    assertThat(driver.index()).isGreaterThan(before);
    assertThat(KvQueries.get(driver.store.snapshot(), WatchSet.NONE, Key.of("a"))).isEqualTo(saved);
    long restored = driver.index();
    driver.put("c", "after");
    assertThat(driver.entry("c").orElseThrow().modifyIndex()).isEqualTo(restored + 1);
  }

  @Test
  void continuesFromTheSnapshotsIndexIfThatIsGreater() {
    for (int i = 0; i < 100; i++) {
      source.put("a", "more " + i);
    }
    long index = source.index();
    upload(source.image(), 1);
    assertThat(driver.index()).isGreaterThanOrEqualTo(index);
    driver.put("a", "after");
    assertThat(driver.entry("a").orElseThrow().modifyIndex()).isGreaterThan(index);
  }

  @Test
  void firesAllWatches() {
    AtomicInteger woken = new AtomicInteger();
    for (String key : new String[] {"a", "b", "missing", ""}) {
      WatchSet get = new WatchSet();
      KvQueries.get(driver.store.snapshot(), get, Key.of(key));
      get.onChange(woken::incrementAndGet);
      WatchSet list = new WatchSet();
      KvQueries.list(driver.store.snapshot(), list, Key.of(key));
      list.onChange(woken::incrementAndGet);
    }
    WatchSet session = new WatchSet();
    SessionQueries.info(driver.store.snapshot(), session, TestStore.id(ALICE));
    session.onChange(woken::incrementAndGet);
    upload(source.image(), 1);
    assertThat(woken).hasValue(9);
  }

  @Test
  void continuesAfterALogSnapshotDuringTheUpload() throws IOException {
    byte[] image = source.image();
    int half = image.length / 2;
    driver.apply(new Begin(7), new Chunk(7, 0, Bytes.owning(Arrays.copyOf(image, half))));
    driver.restore(driver.image());
    Bytes rest = Bytes.owning(Arrays.copyOfRange(image, half, image.length));
    assertThat(driver.apply(new Chunk(7, 1, rest), new Commit(7, 2, null)))
        .isEqualTo(new RestoreOutcome.Restored());
    assertThat(driver.values()).isEqualTo(source.values());
  }

  @SeededTest(runs = 200)
  void changesNothingIfTheSnapshotIsDamaged(Gen gen) {
    byte[] image = source.image();
    if (gen.onceIn(2)) {
      image = Arrays.copyOf(image, gen.below(image.length));
    } else {
      image[gen.below(image.length)] ^= (byte) (1 << gen.below(8));
    }
    assertThat(upload(image, 1 + gen.below(3))).isInstanceOf(Outcome.Failed.class);
    assertThat(driver.value("b")).contains("before");
    assertThat(upload(source.image(), 1)).isEqualTo(new RestoreOutcome.Restored());
  }

  @Test
  void refusesAnIncompleteUpload() {
    driver.apply(new Begin(7), new Chunk(7, 1, Bytes.owning(source.image())));
    assertThat(driver.apply(new Commit(7, 2, null)))
        .isEqualTo(new Outcome.Failed("part 0 of the snapshot is missing"));
  }

  @Test
  void isCancelledWhenAnotherRestoreStarts() {
    driver.apply(new Begin(7), new Begin(8));
    assertThat(driver.apply(new Chunk(7, 0, Bytes.EMPTY))).isInstanceOf(Outcome.Failed.class);
    assertThat(driver.apply(new Commit(7, 0, null))).isInstanceOf(Outcome.Failed.class);
  }

  @Test
  void keepsNoPartsAfterASuccessfulOrAFailedRestore() {
    upload(new byte[] {1, 2, 3}, 1);
    assertThat(driver.store.snapshot().rows(UploadTable.TABLE).toList()).isEmpty();

    source.apply(new Begin(9));
    upload(source.image(), 2);
    assertThat(driver.store.snapshot().rows(UploadTable.TABLE).toList()).isEmpty();
  }

  @Test
  void decodesAndCountsTheRowsBeforeTheLastStep() {
    List<Chunk> chunks = largeUpload(10_000);
    driver.apply(new Begin(7));
    long before = driver.store.bytes();

    chunks.forEach(driver::apply);

    assertThat(driver.store.bytes())
        .isGreaterThanOrEqualTo(before + source.image().length + source.store.bytes());
    assertThat(driver.store.stagedBytes()).isEqualTo(source.image().length);
    assertThat(driver.value("b")).contains("before");
    driver.apply(new Commit(7, chunks.size(), null));
    assertThat(driver.store.stagedBytes()).isZero();
    assertThat(driver.store.bytes() - source.store.bytes())
        .as("the row of the restore")
        .isBetween(1L, 1200L);
  }

  @Test
  void freesTheDecodedRowsOfAnAbandonedUploadWhichMayStillBeCompleted() {
    List<Chunk> chunks = largeUpload(10_000);
    driver.apply(new Begin(7));
    chunks.forEach(driver::apply);
    long decoded = driver.store.bytes();

    for (int i = 0; i <= UploadDecoder.MAX_IDLE_COMMANDS; i++) {
      driver.put("b", "before");
    }

    assertThat(driver.store.bytes()).isEqualTo(decoded - source.store.bytes());
    driver.apply(new Commit(7, chunks.size(), null));
    assertThat(driver.values()).isEqualTo(source.values());
  }

  @SeededTest(runs = 100)
  void hasTheSameResultAsAServerThatHasDecodedNothingBeforeTheLastStep(Gen gen) throws IOException {
    List<Chunk> chunks = largeUpload(gen.onceIn(4) ? 1000 : 5000 + gen.below(100_000));
    List<Chunk> sent = new ArrayList<>(chunks);
    for (int i = gen.below(4); i > 0; i--) {
      Chunk chosen = sent.remove(gen.below(sent.size()));
      sent.add(gen.below(sent.size() + 1), chosen);
      if (gen.onceIn(2)) {
        Bytes other = chunks.get(gen.below(chunks.size())).data();
        sent.add(gen.below(sent.size() + 1), new Chunk(7, chosen.sequence(), other));
      }
    }
    driver.apply(new Begin(7));
    for (Chunk chunk : sent) {
      driver.apply(chunk);
      if (gen.onceIn(2 * sent.size())) {
        driver.restore(driver.image());
      }
    }
    var restarted = new TestStore();
    restarted.restore(driver.image());
    var commit = new Commit(7, chunks.size() - (gen.onceIn(5) ? 1 : 0), null);

    assertThat(driver.apply(commit)).isEqualTo(restarted.apply(commit));
    assertThat(driver.image()).isEqualTo(restarted.image());
    assertThat(driver.store.bytes()).isEqualTo(restarted.store.bytes());
  }

  /// Gives the source several blocks of rows, and returns its parts.
  private List<Chunk> largeUpload(int partBytes) {
    for (int i = 0; i < 100; i++) {
      source.put("large/" + i, "x".repeat(2000));
    }
    byte[] image = source.image();
    List<Chunk> chunks = new ArrayList<>();
    for (int from = 0; from < image.length; from += partBytes) {
      byte[] part = Arrays.copyOfRange(image, from, Math.min(image.length, from + partBytes));
      chunks.add(new Chunk(7, chunks.size(), Bytes.owning(part)));
    }
    return chunks;
  }

  private Outcome upload(byte[] image, int chunks) {
    driver.apply(new Begin(7));
    int size = image.length / chunks + 1;
    for (int c = 0; c < chunks; c++) {
      int from = Math.min(image.length, c * size);
      int to = Math.min(image.length, from + size);
      driver.apply(new Chunk(7, c, Bytes.owning(Arrays.copyOfRange(image, from, to))));
    }
    return driver.apply(new Commit(7, chunks, null));
  }
}
