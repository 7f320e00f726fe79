package org.consulkv.consensus.repair;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.consensus.RecordingStateMachine.PURGE;
import static org.consulkv.consensus.RecordingStateMachine.SECRET;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.TestServers;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class EraserTest {
  @TempDir Path directory;

  @Test
  void erasesTheOpenSegmentSnapshotsAndAbortedTransfersWithoutAnElection() throws IOException {
    try (RestartableLog server = new RestartableLog(directory).open()) {
      server.commit(SECRET);
      server.log().compact().join();
      Path transfer = server.snapshots().resolveSibling("incoming/snapshot-1/snapshot.1_1");
      Files.createDirectories(transfer.getParent());
      Files.writeString(transfer, SECRET);
      long term = server.log().status().term();
      assertThat(filesWithSecret(server)).hasSize(3);

      server.commit(PURGE);

      awaitErasure(server);
      assertThat(server.log().status().term()).isEqualTo(term);
      server.commit("later");
      assertThat(server.reopen().stateMachine().commands()).containsExactly("", PURGE, "later");
    }
  }

  @Test
  void aServerStartsFromAnEmptyLog() throws IOException {
    try (RestartableLog server = new RestartableLog(directory).open()) {
      server.commit(SECRET);
      server.commit(PURGE);
      awaitErasure(server);
      assertThat(server.segments()).isEmpty();

      server.reopen();

      TestServers.eventually(() -> server.propose("later"));
      assertThat(server.reopen().stateMachine().commands()).containsExactly("", PURGE, "later");
    }
  }

  @Test
  void resumesAfterARestartThatDoesNotReplayThePurge() throws IOException {
    try (RestartableLog server = new RestartableLog(directory).open()) {
      server.commit(PURGE);
      awaitErasure(server);
      server.commit(SECRET);
      server.commit(PURGE); // it has to wait for the end of the pause
      server.log().compact().join();
      assertThat(filesWithSecret(server)).isNotEmpty();

      server.reopen();

      Await.until(() -> filesWithSecret(server).isEmpty());
    }
  }

  @Test
  void erasesWhileWritesContinue() throws IOException {
    try (TestServers servers = TestServers.startCluster(directory, "n1", "n2", "n3")) {
      RestartableLog leader = servers.leader();
      leader.commit(SECRET);
      leader.commit(PURGE);
      var written = new AtomicLong(2);

      Await.until(() -> {
        written.addAndGet(leader.commitMany("write", 20).size());
        return servers.all().stream().allMatch(server -> Files.exists(recordOf(server)));
      });

      for (RestartableLog server : servers.all()) {
        assertThat(filesWithSecret(server)).isEmpty();
        Await.until(() -> server.stateMachine().commands().size() == written.get());
      }
    }
  }

  @Test
  void serversThatWereDownEraseWhenTheyReturn() throws IOException {
    try (TestServers servers = TestServers.startCluster(directory, "n1", "n2", "n3")) {
      RestartableLog leader = servers.leader();
      RestartableLog down = servers.follower();
      leader.commit(SECRET);
      Await.until(() -> down.stateMachine().commands().contains(SECRET));
      down.log().compact().join();
      servers.stop(down);
      leader.commit(PURGE);
      servers.all().forEach(EraserTest::awaitErasure);

      servers.restart(down);
      awaitErasure(down);

      // All logs are empty. This server then ends exactly where the leader's log begins.
      servers.stop(down);
      leader.commit("later");
      leader.log().compact().join();
      servers.restart(down);
      Await.until(() -> down.stateMachine().commands().equals(List.of("", PURGE, "later")));
    }
  }

  @Test
  void aLeaderWithAnEmptyLogServesReadsAndHandsOver() throws IOException {
    try (TestServers servers = TestServers.startCluster(directory, "n1", "n2", "n3")) {
      RestartableLog leader = servers.leader();
      RestartableLog next = servers.follower();
      leader.commit(PURGE);
      servers.all().forEach(EraserTest::awaitErasure);

      for (RestartableLog server : servers.all()) {
        assertThat(server.log().readBarrier()).succeedsWithin(Duration.ofSeconds(20));
        assertThat(server.log().status().lastLogTerm()).isEqualTo(leader.log().status().term());
      }
      leader.log().membership().transferLeadership(next.config().id()).join();

      assertThat(servers.leader()).isSameAs(next);
      assertThat(next.commit("later")).isEqualTo(2);
    }
  }

  private static Path recordOf(RestartableLog server) {
    return server.config().directory().resolve("erased");
  }

  private static void awaitErasure(RestartableLog server) {
    Await.until(
        Duration.ofSeconds(20),
        () -> Files.exists(recordOf(server)),
        () -> "the erasure of " + filesWithSecret(server));
    assertThat(filesWithSecret(server)).isEmpty();
  }

  private static List<Path> filesWithSecret(RestartableLog server) {
    try (Stream<Path> files = Files.walk(server.config().directory())) {
      return files.filter(Files::isRegularFile).filter(EraserTest::hasSecret).toList();
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof NoSuchFileException) {
        return filesWithSecret(server); // a file was renamed or deleted meanwhile
      }
      throw e;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean hasSecret(Path file) {
    try {
      return !file.endsWith("in_use.lock") && Files.readString(file, ISO_8859_1).contains(SECRET);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
