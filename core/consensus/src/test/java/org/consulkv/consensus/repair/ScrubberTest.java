package org.consulkv.consensus.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.file.FileTrees;
import org.consulkv.consensus.RecordingStateMachine;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.peer.FakeRaftState;
import org.consulkv.consensus.ratis.RatisNodeTermTest;
import org.consulkv.consensus.replica.SnapshotScheduler;
import org.consulkv.consensus.storage.Damage;
import org.consulkv.consensus.storage.DiskSpaceGuard;
import org.consulkv.consensus.storage.LogDirectory;
import org.consulkv.ports.ServerCondition;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class ScrubberTest {
  @TempDir Path directory;

  @Test
  void aSoleVoterSurvivesDamageOfItsLogAndThenOfItsOnlySnapshot() throws IOException {
    try (RestartableLog server = new RestartableLog(directory).open()) {
      server.commit("first");
      server.commit("second");
      Damage.flip(server, "first");
      scrub(server);
      Damage.flipSnapshot(server);
      scrub(server);
      FileTrees.delete(server.snapshots());
      scrub(server);
      assertThat(server.reopen().stateMachine().commands()).containsExactly("first", "second");
    }
  }

  @Test
  void aPurgeDeletesTheFilesThatWereSetAsideButNotTheCountOfRepairs() throws IOException {
    try (RestartableLog server = new RestartableLog(directory).open()) {
      server.commit("first");
      server.commit("second");
      Damage.flip(server, "first");
      scrub(server);
      Path snapshot = Files.createFile(server.snapshots().resolve("snapshot.1_1.damaged"));
      File[] repairs = server.config().directory().resolve("damaged").toFile().listFiles();
      assertThat(repairs).anyMatch(folder -> folder.list().length > 0);

      server.commit(RecordingStateMachine.PURGE);

      Await.until(() -> Files.exists(server.config().directory().resolve("erased")));
      assertThat(snapshot).doesNotExist();
      assertThat(repairs).allSatisfy(folder -> assertThat(folder).isEmptyDirectory());
    }
  }

  @Test
  void filesThatWereSetAsideExpireAfterADay() throws IOException {
    try (RestartableLog server = new RestartableLog(directory).open()) {
      server.commit("first");
      Path old = Files.createDirectories(server.config().directory().resolve("damaged/1/log"));

      server.scrub();

      Await.until(() -> Files.notExists(old));
    }
  }

  private static void scrub(RestartableLog server) {
    server.scrub();
    Await.until(
        () -> server.log().health().condition().cause() == ServerCondition.Cause.REWRITING_FILES);
    Await.until(() -> server.log().health().condition().isHealthy());
  }

  @Test
  void aSoleVoterSurvivesTheDeletionOfItsOpenSegment() throws IOException {
    try (var server = new RestartableLog(directory).open()) {
      server.commit("first");
      long term = server.log().status().term();
      Files.delete(server.segments().getLast());
      server.scrub();
      Await.until(() -> server.log().status().term() > term);
      Await.until(() -> server.log().health().condition().isHealthy() && server.log().leads());
      server.commit("second");
      assertThat(server.reopen().stateMachine().commands()).containsExactly("first", "second");
    }
  }

  /// The scrubber sees no round between the new term and the damage of its segment.
  @Test
  void asksForAnotherTermIfTheOpenSegmentOfTheNewTermIsDamagedToo() throws IOException {
    var raft = new FakeRaftState("n0").leading(1);
    var server = new RestartableLog(directory);
    try (server) {
      server.open().commit("first");
      server.commit("second");
      raft.committed(server.log().appliedIndex() - 1);
    }
    Damage.flip(server, "first");
    var files = new LogDirectory(server.config());
    var snapshots =
        new SnapshotScheduler<>(
            RatisNodeTermTest.replica(),
            files.snapshots(),
            new DiskSpaceGuard(directory, () -> Long.MAX_VALUE),
            () -> RatisLogConfig.Snapshots.DEFAULT,
            _ -> CompletableFuture.completedFuture(0L),
            RaftObserver.NONE);
    var time = new VirtualTime();
    try (var scrubber = new Scrubber(files, snapshots, () -> raft, time)) {
      scrubber.start();
      awaitStaleTerm(scrubber, time, 1);

      raft.term = 2;

      awaitStaleTerm(scrubber, time, 2);
    } finally {
      snapshots.close();
    }
  }

  private static void awaitStaleTerm(Scrubber scrubber, VirtualTime time, long term) {
    Await.until(
        Duration.ofSeconds(10),
        () -> time.runNext() && scrubber.staleTerm() == term,
        () -> "a request to end term " + term);
  }
}
