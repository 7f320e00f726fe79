package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.TestStore.ALICE;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.codec.CommandGen;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvGen;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand.Begin;
import org.consulkv.state.restore.RestoreCommand.Chunk;
import org.consulkv.state.restore.RestoreCommand.Commit;
import org.consulkv.state.session.Session.Behavior;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.txn.TxnOutcome;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class ChecksumTest {
  private final TestStore driver = new TestStore();

  /// The rule behind comparing servers: however a server came to its state, the checksum is that of
  /// the rows.
  @SeededTest(runs = 300)
  void isTheSameWhetherCommandsWereAppliedOrASnapshotWasLoaded(Gen gen) throws IOException {
    TestStore replica = new TestStore();
    apply(driver, replica, KvGen.NODE);
    KvGen kv = new KvGen(gen);
    for (int entry = 0; entry < gen.size(); entry++) {
      List<Command> commands =
          gen.list(4, () -> gen.onceIn(2) ? kv.command(driver.index()) : CommandGen.command(gen));
      apply(driver, replica, commands.toArray(Command[]::new));
      if (gen.onceIn(5)) {
        replica = new TestStore();
        replica.restore(driver.image());
      }
      assertThat(replica.image()).isEqualTo(driver.image());
      assertThat(checksum(replica)).isEqualTo(checksum(driver));
    }
  }

  @Test
  void isTheSameAfterABackupWasRestored() throws IOException {
    driver.put("a", "1");
    Bytes backup = Bytes.owning(driver.image());
    driver.put("a", "2");
    driver.apply(new Begin(7), new Chunk(7, 0, backup), new Commit(7, 1, null));
    driver.put("b", "3");
    TestStore copy = new TestStore();
    copy.restore(driver.image());
    assertThat(checksum(copy)).isEqualTo(checksum(driver));
    assertThat(driver.values()).containsEntry("a", "1").containsEntry("b", "3");
  }

  @Test
  void differsIfAnythingDiffers() {
    List<Long> checksums = new ArrayList<>();
    for (Command[] commands : different()) {
      TestStore one = new TestStore();
      one.apply(KvGen.NODE);
      one.apply(commands);
      checksums.add(checksum(one));
    }
    assertThat(checksums).doesNotHaveDuplicates();
  }

  private static List<Command[]> different() {
    Command alice = new SessionCommand.Create(KvGen.session(ALICE, Behavior.RELEASE), "");
    return List.of(
        new Command[] {set("a", "1"), set("b", "2")},
        new Command[] {set("a", "2"), set("b", "1")},
        new Command[] {set("b", "1"), set("a", "2")},
        new Command[] {set("a", "1")},
        new Command[] {set("a", "0"), set("a", "1")},
        new Command[] {alice},
        new Command[] {set("a", ""), set("b", "12")});
  }

  private static Command set(String key, String value) {
    return new KvCommand.Set(Key.of(key), Bytes.utf8(value), 0);
  }

  @Test
  void isStoredForTheMostRecentLogEntries() {
    List<Checksum> all = new ArrayList<>();
    for (int i = 0; i < 5000; i++) {
      driver.apply(set("a", "" + i), set("b", "" + i));
      all.add(new Checksum(driver.index(), checksum(driver)));
    }
    ChecksumHistory history = driver.store.checksums();
    for (Checksum recent : all.subList(all.size() - 4096, all.size())) {
      assertThat(history.at(recent.index())).hasValue(recent.value());
    }
    assertThat(history.at(driver.index() - 1)).as("in the middle of an entry").isEmpty();
    assertThat(history.at(driver.index() + 1)).as("not applied yet").isEmpty();
    assertThat(history.at(all.getFirst().index())).as("long ago").isEmpty();
    assertThat(history.sample()).isSubsetOf(all).hasSizeBetween(10, 20);
    assertThat(history.sample().getFirst()).isEqualTo(all.getLast());
  }

  @Test
  void isDiscardedWhenTheStateIsReplaced() throws IOException {
    TestStore other = new TestStore();
    other.put("x", "y");
    byte[] image = other.image();
    for (int i = 0; i < 10; i++) {
      driver.put("a", "" + i);
    }
    driver.restore(image);
    assertThat(driver.store.checksums().sample())
        .containsExactly(new Checksum(other.index(), checksum(other)));
  }

  private static long checksum(TestStore driver) {
    return driver.checksum();
  }

  private static void apply(TestStore one, TestStore other, Command... commands) {
    List<Bytes> entry = new ArrayList<>();
    for (Command command : commands) {
      entry.add(CommandCodec.encode(command));
    }
    assertThat(listed(other.store.apply(entry))).isEqualTo(listed(one.store.apply(entry)));
  }

  /// Replaces the trees in the outcomes of transactions by their entries.
  private static List<Object> listed(List<Outcome> outcomes) {
    List<Object> listed = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      if (outcome instanceof TxnOutcome.Committed(var items, var succeeded)) {
        listed.add(String.valueOf(succeeded));
        for (TxnOutcome.Item item : items) {
          listed.add(
              item instanceof TxnOutcome.KvTree tree
                  ? KvQueries.list(tree.state(), WatchSet.NONE, tree.prefix()).value()
                  : item);
        }
      } else {
        listed.add(outcome);
      }
    }
    return listed;
  }
}
