package org.consulkv.state.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.SyncCommand.Edit;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class SyncApplyTest {
  private static final Key PREFIX = Key.of("a/b/");
  private static final Outcome STALE = new KvOutcome.Refused(KvOutcome.Reason.STALE_INDEX);
  private static final List<String> INSIDE = List.of("a/b/", "a/b/1", "a/b/2", "a/b/c/3");
  private static final List<String> OUTSIDE = List.of("a/b", "a/bc", "a/c/1", "b/1");

  private TestStore store = new TestStore();

  private long listIndex() {
    return KvQueries.list(store.store.snapshot(), WatchSet.NONE, PREFIX).index();
  }

  private List<KvEntry> entries() {
    return KvQueries.list(store.store.snapshot(), WatchSet.NONE, PREFIX).value();
  }

  private static Edit set(String key, String value) {
    return Edit.set(Key.of(key), Bytes.utf8(value), 0);
  }

  private Outcome commit(long upload, int parts, long index, Edit... edits) {
    return store.apply(
        new SyncCommand.Commit(
            upload, parts, List.of(edits), PREFIX, true, index, "why", false, null, false));
  }

  private void reap() {
    store.apply(new KvCommand.ReapTombstones(store.index()));
  }

  /// Other clients write, delete and reap between the list, the parts and the commit.
  @SeededTest(runs = 200)
  void appliesAllOrNothingLikeTheModel(Gen gen) throws IOException {
    store = new TestStore();
    for (int round = 1; round <= 10; round++) {
      long index = listIndex();
      boolean wasEmpty = entries().isEmpty();
      List<Edit> edits = new ArrayList<>();
      for (String key : INSIDE) {
        if (gen.onceIn(2)) {
          edits.add(gen.onceIn(2) ? Edit.delete(Key.of(key)) : set(key, "" + gen.below(2)));
        }
      }
      boolean changed = false;
      boolean uncertain = false;
      for (int part = 0; part < edits.size(); part++) {
        Map<String, String> visible = store.values();
        store.apply(new SyncCommand.Stage(round, part, List.of(edits.get(part))));
        assertThat(store.values()).isEqualTo(visible);
        List<KvEntry> before = entries();
        Command other = otherCommand(gen);
        store.apply(other);
        changed |= !entries().equals(before);
        uncertain |=
            other instanceof KvCommand.ReapTombstones
                || (wasEmpty && !(other instanceof KvCommand.Set));
      }
      if (gen.onceIn(4)) {
        store.restore(store.image());
      }
      Map<String, String> expected = new HashMap<>(store.values());

      Outcome outcome = commit(round, edits.size(), index);

      if (changed || (uncertain && outcome.equals(STALE))) {
        assertThat(outcome).isEqualTo(STALE);
      } else {
        assertThat(outcome).isEqualTo(applyToModel(edits, expected));
      }
      assertThat(store.values()).isEqualTo(expected);
      assertThat(SyncTable.upload(store.store.snapshot(), WatchSet.NONE)).isEmpty();
    }
  }

  private Command otherCommand(Gen gen) {
    Key key = Key.of(gen.oneOf(gen.onceIn(4) ? INSIDE : OUTSIDE));
    return switch (gen.below(8)) {
      case 0 -> new KvCommand.ReapTombstones(store.index());
      case 1 -> new KvCommand.DeleteTree(Key.of(gen.oneOf("", "a/", "a/b/", "a/b/c", "a/c", "b")));
      case 2, 3 -> new KvCommand.Delete(key);
      default -> new KvCommand.Set(key, Bytes.utf8("" + gen.below(3)), 0);
    };
  }

  private Outcome applyToModel(List<Edit> edits, Map<String, String> model) {
    int written = 0;
    int deleted = 0;
    for (Edit edit : edits) {
      String key = edit.key().text();
      String value = edit.value().toUtf8();
      if (edit.deletes()) {
        deleted += model.remove(key) == null ? 0 : 1;
      } else if (!value.equals(model.put(key, value))) {
        written++;
        assertThat(store.entry(key).orElseThrow().modifyIndex()).isEqualTo(store.index());
      }
    }
    return new KvOutcome.Synced(store.index(), written, deleted);
  }

  @Test
  void ignoresTombstonesThatWereReapedInOtherFolders() {
    store.put("a/b/1", "x");
    store.put("a/c/1", "x");
    store.delete("a/c/1");
    long index = listIndex();
    reap();
    assertThat(commit(0, 0, index)).isInstanceOf(KvOutcome.Synced.class);
  }

  @Test
  void noticesADeletionWhoseTombstoneWasReaped() {
    store.put("a/b/1", "x");
    store.put("a/b/2", "x");
    long index = listIndex();
    store.delete("a/b/1");
    reap();
    assertThat(commit(0, 0, index)).isEqualTo(STALE);
    assertThat(commit(0, 0, listIndex())).isInstanceOf(KvOutcome.Synced.class);
  }

  @Test
  void refusesTheIndexOfAStateThatWasReplaced() throws IOException {
    store.put("a/b/1", "old");
    byte[] image = store.image();
    store.put("a/b/1", "new");
    long index = listIndex();
    store.restore(image);
    assertThat(commit(0, 0, index)).isEqualTo(STALE);
  }

  @Test
  void expectsAnEmptyPrefixForIndexZero() {
    assertThat(commit(0, 0, 0, set("a/b/1", "x"))).isInstanceOf(KvOutcome.Synced.class);
    assertThat(commit(0, 0, 0, set("a/b/2", "x"))).isEqualTo(STALE);
  }

  @Test
  void failsIfAnotherSyncHasReplacedItsParts() {
    store.apply(new SyncCommand.Stage(1, 0, List.of(set("a/b/1", "x"))));
    store.apply(new SyncCommand.Stage(2, 0, List.of(set("a/b/2", "x"))));
    assertThat(store.apply(new SyncCommand.Stage(1, 1, List.of(set("a/b/3", "x")))))
        .isInstanceOf(Outcome.Failed.class);
    assertThat(commit(1, 1, 0, set("a/b/4", "x"))).isInstanceOf(Outcome.Failed.class);
    store.apply(new SyncCommand.Discard(1));

    commit(2, 1, 0);
    assertThat(store.values()).containsOnlyKeys("a/b/2");
  }

  @Test
  void keepsTheMessageInTheHistoryAndInSnapshots() throws IOException {
    store.apply(
        new HistoryCommand.Configure(new HistoryRetention(Duration.ofDays(1), 9, 1 << 20), 1));
    commit(0, 0, 0, set("a/b/1", "x"));
    store.put("a/b/1", "by hand");
    commit(0, 0, listIndex(), Edit.delete(Key.of("a/b/1")));
    store.restore(store.image());
    assertThat(HistoryQueries.versions(store.store.snapshot(), Key.of("a/b/1"), 9))
        .extracting(HistoryQueries.Version::message)
        .containsExactly("why", "", "why");
  }
}
