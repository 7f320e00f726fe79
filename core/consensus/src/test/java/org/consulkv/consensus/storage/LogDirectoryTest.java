package org.consulkv.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.consulkv.base.file.FileTrees;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the files of a stopped server of a cluster, which has the entries 0 to 3 of term 1.
@IntegrationTier
class LogDirectoryTest {
  private static final List<Peer> MEMBERS =
      List.of(new Peer("n1", "a:1", true), new Peer("n2", "b:1", true));

  @TempDir Path directory;
  private RestartableLog server;
  private LogDirectory files;
  private Path group;
  private Path segment;

  @BeforeEach
  void write() throws IOException {
    server = new RestartableLog(directory).open();
    for (String command : List.of("first", "x".repeat(2000), "last")) {
      server.commit(command);
    }
    server.close();
    files = new LogDirectory(server.config());
    group = GroupLayout.groupDirectory(server.config().directory());
    segment = server.segments().getLast();
    files.metadata().replaceMembers(LogRecovery.entry(MEMBERS, 0));
    assertThat(files.check().lossTerm()).isZero();
  }

  @Test
  void reportsTheLossOfWholeEntriesEvenIfTheRecordOfThatIsDamaged() throws IOException {
    new LogProgress(3, 0, true).write(group, 0);
    files.segments().truncateAfter(2);
    assertThat(files.check().lossTerm()).isEqualTo(1);
    LogProgress.delete(group);
    Files.writeString(group.resolve("doubt"), "term=0\n");
    assertThat(files.check().lossTerm()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {512, 719, 1020})
  void theBlankEndOfASectorIsATornWriteOnlyAfterWhatWasSynced(int from) throws IOException {
    blank(from, 1024);
    new LogProgress(2, 0, true).write(group, 0);
    assertThatThrownBy(files::check).isInstanceOf(DamagedLogException.class);
    new LogProgress(1, 0, true).write(group, 0);
    LogDirectory.Checked checked = files.check();
    assertThat(checked.log().last()).isEqualTo(1);
    assertThat(checked.lossTerm()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"1021, 1024", "512, 1023", "1022, 1500"})
  void otherZerosBeforeIntactEntriesAreDamage(int from, int to) throws IOException {
    blank(from, to);
    new LogProgress(1, 0, true).write(group, 0);
    assertThatThrownBy(files::check).isInstanceOf(DamagedLogException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1021, 1022, 1023})
  void fewZerosAreAHoleOnlyIfTheDamagedEntryStartsWithThem(int from) throws IOException {
    blank(from, 1024);
    LogSegment log = LogSegment.of(segment).orElseThrow();
    assertThat(log.remainder(from, 1)).isEqualTo(LogSegment.Remainder.ENTRIES_AFTER_HOLE);
    assertThat(log.remainder(from - 1, 1)).isEqualTo(LogSegment.Remainder.ENTRIES);
  }

  @Test
  void offersALogForRecoveryOnlyIfNoMoreThanItsEndIsDamaged() throws IOException {
    Path raft = server.config().directory();
    Damage.flip(server, "last");
    assertThat(LogRecovery.lastEntry(raft)).contains(new LogRecovery.LastEntry(1, 3));

    Damage.flip(server, "first");
    assertThatThrownBy(() -> LogRecovery.lastEntry(raft)).hasMessageContaining("is corrupt");
  }

  @Test
  void aRecoveryKeepsTheMembersIfTheOnlySnapshotIsDamaged() throws IOException {
    Files.delete(segment);
    Files.writeString(server.snapshots().resolve("snapshot.1_3"), "damaged");

    assertThatThrownBy(() ->
            LogRecovery.rewrite(server.config(), List.of(new Peer(server.config().id(), "", true))))
        .hasMessageContaining("snapshot.1_3 cannot be used");
    assertThat(files.peers()).containsExactlyInAnyOrderElementsOf(MEMBERS);
  }

  @Test
  void aRecoveryFallsBackToTheLogIfItReachesBehindADamagedSnapshot() throws IOException {
    Files.writeString(server.snapshots().resolve("snapshot.1_2"), "damaged");

    assertThat(LogRecovery.lastEntry(server.config().directory()))
        .contains(new LogRecovery.LastEntry(1, 4));
  }

  @Test
  void aRecoveryGivesNoVoteToANonVoter() throws IOException {
    List<Peer> members = List.of(new Peer("n1", "a:1", true), new Peer("n2", "b:1", false));

    LogRecovery.rewrite(server.config(), members);

    assertThat(files.peers()).containsExactlyInAnyOrderElementsOf(members);
    assertThat(files.hasOtherVoters()).isFalse();
  }

  @Test
  void aSnapshotWithoutTheDirectoryOfTheLogIsDamage() throws IOException {
    Files.writeString(server.snapshots().resolve("snapshot.1_3"), "any");
    FileTrees.delete(server.current());

    assertThatThrownBy(files::check).isInstanceOf(DamagedLogException.class);
  }

  @Test
  void aLostEndThatHadTheCurrentMembersIsDamage() throws IOException {
    files.metadata().replaceMembers(LogRecovery.entry(MEMBERS, 3));
    new LogProgress(3, 0, true).write(group, 0);
    files.segments().truncateAfter(1);

    assertThatThrownBy(files::check).isInstanceOf(DamagedLogException.class);
  }

  @Test
  void aTornRecordOfProgressLeavesThePreviousOne() throws IOException {
    new LogProgress(2, 0, true).write(group, 1);
    new LogProgress(3, 0, true).write(group, 2);
    assertThat(files.progress().committed()).isEqualTo(3);
    Files.writeString(group.resolve("progress"), "comm");
    assertThat(files.progress().committed()).isEqualTo(2);
  }

  @Test
  void aBlankHeaderIsNoEmptySegment() throws IOException {
    blank(0, 8);
    assertThatThrownBy(files::check).isInstanceOf(DamagedLogException.class);
  }

  @Test
  void truncationAfterAFailedWriteDoesNotCutAtEarlierDamage() throws IOException {
    Damage.flip(server, "first");
    assertThatThrownBy(() -> files.segments().truncateAfter(3))
        .isInstanceOf(DamagedLogException.class);
  }

  @Test
  void noFlippedBitChangesTheMembersOrLowersTheTerm() throws IOException {
    files.metadata().saveVote(1, "n1");
    for (String name : List.of("members", "vote", "current/raft-meta.conf", "current/raft-meta")) {
      Path file = group.resolve(name);
      for (long bit = 0; bit < 8 * Files.size(file); bit++) {
        Damage.flip(file, bit);
        assertThat(files.peers())
            .as("%s, bit %d", name, bit)
            .containsExactlyInAnyOrderElementsOf(MEMBERS);
        assertThat(files.metadata().term().orElse(1)).as("%s, bit %d", name, bit).isPositive();
        Damage.flip(file, bit);
      }
    }
  }

  @Test
  void trustsNoFileOfRatisWhoseCopyIsDamaged() throws IOException {
    for (Path copy : List.of(group.resolve("vote"), group.resolve("members"))) {
      long bit = 8 * (Files.size(copy) - 2);
      Damage.flip(copy, bit);
      assertThatThrownBy(files::check).hasMessageContaining(copy.toString());
      Damage.flip(copy, bit);
    }
  }

  @Test
  void recordsALossInATermWithoutAVoteAlthoughRatisLostThatTerm() throws IOException {
    files.metadata().saveTerm(7);
    Files.writeString(server.current().resolve("raft-meta"), "");
    Damage.flip(server, "last");
    assertThat(files.check().lossTerm()).isEqualTo(7);
  }

  @Test
  void aDivergedStateStaysDamagedAfterARestart() {
    files.diverged("differs");
    assertThatThrownBy(files::check).isInstanceOf(DamagedLogException.class);
    assertThatThrownBy(new LogDirectory(server.config())::check)
        .hasMessageContaining("differs from that of the majority");
  }

  @Test
  void completesAReplacementThatACrashInterrupted() throws IOException {
    Files.move(group, files.newReplacement());
    assertThat(LogRecovery.exists(server.config().directory())).isTrue();
    assertThat(files.check().log().last()).isEqualTo(3);
  }

  private void blank(int from, int to) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    Arrays.fill(bytes, from, to, (byte) 0);
    Files.write(segment, bytes);
  }
}
