package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.consulkv.consensus.config.RatisLogConfig.Snapshots;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/// A follower returns when the leader has dropped the entries that it lacks.
@Execution(CONCURRENT)
@IntegrationTier
class CatchUpTest {
  private static final Snapshots ON_REQUEST_ONLY = new Snapshots(1, Duration.ofDays(1), 0);

  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestServers servers;

  @SuppressWarnings("NullAway.Init") // by the method below
  private RestartableLog leader;

  @SuppressWarnings("NullAway.Init") // by the method below
  private RestartableLog follower;

  @BeforeEach
  void start() throws IOException {
    startIn(directory);
  }

  private void startIn(Path folder) throws IOException {
    servers = new TestServers(folder);
    leader = servers.start("n0", List.of(new Peer("n0", "", true)));
    leader.close();
    leader.with(TestLogConfig.withSnapshots(leader.config(), ON_REQUEST_ONLY)).open();
    follower = servers.start("n1", List.of());
    leader.log().membership().put(new Peer("n1", "", false)).orTimeout(20, SECONDS).join();
    servers.stop(follower);
  }

  @AfterEach
  void close() {
    servers.close();
  }

  @Test
  void installsOneSnapshotAlthoughTheLeaderReplacesItDuringTheTransfer() throws IOException {
    fillASegmentAndCompact();
    Path sent = new SnapshotFiles(leader.snapshots()).newestFirst().getFirst().file();
    Path incoming = follower.snapshots().resolveSibling("incoming");
    var transferring = new CompletableFuture<Boolean>();
    var resume = new CompletableFuture<Boolean>();
    follower
        .traffic()
        .beforeReceive(() -> {
          if (Files.exists(incoming)) {
            transferring.complete(true);
            resume.orTimeout(40, SECONDS).join();
          }
        });
    servers.restart(follower);

    transferring.orTimeout(20, SECONDS).join();
    fillASegmentAndCompact();
    leader.commit("last");
    leader.log().compact().orTimeout(20, SECONDS).join();
    assertThat(sent).doesNotExist();
    resume.complete(true);

    awaitFollower();
    // On a slow machine, the follower has also taken one of its own by now.
    assertThat(new SnapshotFiles(follower.snapshots()).newestFirst().getLast().file())
        .hasFileName(String.valueOf(sent.getFileName()));
  }

  @Test
  void installsASnapshotIfTheDirectoriesAreRelativeAndLinked() throws IOException {
    Path target = Files.createDirectories(directory.resolve("other/disk"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), target);
    servers.close();
    startIn(Path.of(".").resolve(Path.of("").toAbsolutePath().relativize(link)));
    fillASegmentAndCompact();

    servers.restart(follower);

    awaitFollower();
    assertThat(new SnapshotFiles(follower.snapshots()).newestFirst()).hasSize(1);
  }

  @Test
  void deletesAbortedTransfersWhenTheNextOneBegins() throws IOException {
    fillASegmentAndCompact();
    Path incoming = follower.snapshots().resolveSibling("incoming");
    Path aborted = incoming.resolve("snapshot-aborted");
    var firstRequest = new CompletableFuture<Boolean>();
    var keptAfterFirstPart = new CompletableFuture<Boolean>();
    follower
        .traffic()
        .beforeReceive(() -> {
          if (firstRequest.complete(true)) {
            assertThat(aborted.toFile().mkdirs()).isTrue();
          } else if (!List.of(aborted.toFile()).equals(List.of(incoming.toFile().listFiles()))) {
            keptAfterFirstPart.complete(Files.exists(aborted));
          }
        });
    servers.restart(follower);

    assertThat(keptAfterFirstPart.orTimeout(20, SECONDS).join()).isFalse();
  }

  @Test
  void bothServersSyncASnapshotWhileTheyWriteIt() throws IOException {
    Path events = directory.resolve("events.jfr");
    try (var recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      fillASegmentAndCompact();
      servers.restart(follower);
      awaitFollower();
      recording.dump(events);
    }

    // On a slow machine, the leader has taken a smaller one before.
    Path sent = new SnapshotFiles(leader.snapshots()).newestFirst().getFirst().file();
    String name = Pattern.quote(String.valueOf(sent.getFileName()));
    List<Path> synced =
        RecordingFile.readAllEvents(events).stream()
            .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
            .map(event -> Path.of(String.valueOf(event.getString("path"))))
            .filter(file -> String.valueOf(file.getFileName()).matches(name + "([.]tmp)?"))
            .toList();
    for (String id : List.of("n0", "n1")) {
      assertThat(synced)
          .as("after 8 MiB, after 16 MiB and at the end")
          .filteredOn(file -> file.startsWith(directory.resolve(id)))
          .hasSize(3);
    }
  }

  /// Writes 18 MB.
  private void fillASegmentAndCompact() {
    leader.commitMany("x".repeat(60_000), 300);
    leader.log().compact().orTimeout(20, SECONDS).join();
  }

  private void awaitFollower() {
    Await.until(() -> follower.stateMachine().commands().equals(leader.stateMachine().commands()));
  }
}
