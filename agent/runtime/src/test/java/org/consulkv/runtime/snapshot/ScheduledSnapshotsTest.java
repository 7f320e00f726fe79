package org.consulkv.runtime.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.tar.Tar;
import org.consulkv.config.cluster.RaftConfig.SnapshotCommandConfig;
import org.consulkv.config.cluster.RaftConfig.SnapshotSchedule;
import org.consulkv.server.cluster.operator.ScheduleStatus;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScheduledSnapshotsTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path folder;

  private final VirtualTime time = new VirtualTime();
  private boolean leads = true;
  private boolean diskFull;
  private byte[] archive = archive("the state");
  private List<String> command = List.of();
  private Runnable whileWriting = () -> {};

  @Test
  void savesOnceInEachInterval() throws IOException {
    start(HOUR, 10);
    time.advance(Duration.ofHours(2));
    assertThat(names())
        .containsExactly(
            "consul-00000001-20260101T010000Z.snap", "consul-00000002-20260101T020000Z.snap");
    assertThat(folder.resolve("deep/consul-00000001-20260101T010000Z.snap"))
        .hasBinaryContent(archive);
    assertThat(Files.getPosixFilePermissions(folder.resolve("deep").resolve(names().getFirst())))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void keepsTheConfiguredNumber() throws IOException {
    start(HOUR, 2);
    time.advance(Duration.ofHours(5));
    assertThat(names())
        .containsExactly(
            "consul-00000004-20260101T040000Z.snap", "consul-00000005-20260101T050000Z.snap");
  }

  @Test
  void keepsTheNewestAfterTheClockWasAheadAlsoAcrossARestart() throws IOException {
    ScheduledSnapshots before = start(HOUR, 1);
    time.moveWallClock(Duration.ofDays(30));
    time.advance(HOUR);
    before.close();
    time.moveWallClock(Duration.ofDays(-30));
    start(HOUR, 1);
    time.advance(HOUR);
    assertThat(names()).singleElement().asString().contains("20260101T020000Z");
  }

  @Test
  void neitherCountsNorDeletesSnapshotsWithOtherNames() throws IOException {
    Files.createFile(Files.createDirectory(folder.resolve("deep")).resolve("consul-manual.snap"));
    start(HOUR, 1);
    time.advance(Duration.ofHours(2));
    assertThat(names()).hasSize(2).contains("consul-manual.snap");
  }

  @Test
  void reportsEveryKindOfFailureAndContinues() {
    ScheduledSnapshots snapshots = start(HOUR, 2);
    for (Runnable bug :
        List.<Runnable>of(
            () -> {
              throw new IllegalStateException("a bug");
            },
            () -> {
              throw new StackOverflowError();
            })) {
      whileWriting = bug;
      time.advance(HOUR);
      assertThat(snapshots.isFailing()).isTrue();

      whileWriting = () -> {};
      time.advance(HOUR);
      assertThat(snapshots.isFailing()).isFalse();
    }
  }

  @Test
  void savesOnlyOnTheLeader() throws IOException {
    leads = false;
    start(HOUR, 2);
    time.advance(Duration.ofHours(2));
    assertThat(names()).isEmpty();
    leads = true;
    time.advance(HOUR);
    assertThat(names()).hasSize(1);
  }

  @Test
  void deletesAnUnfinishedFileAndRetries() throws IOException {
    diskFull = true;
    start(HOUR, 2);
    time.advance(HOUR);
    assertThat(names()).isEmpty();
    diskFull = false;
    time.advance(HOUR);
    assertThat(names()).hasSize(1);
  }

  @Test
  void reportsTheLastAttemptAndTheNewestFilesFirst() {
    ScheduledSnapshots snapshots = start(HOUR, 2);
    assertThat(snapshots.status("s1").last()).isNull();
    time.advance(Duration.ofHours(3));
    assertThat(snapshots.status("s1").last()).isEqualTo(new ScheduleStatus.Attempt(time.now(), ""));
    diskFull = true;
    time.advance(HOUR);
    assertThat(snapshots.status("s1").last())
        .isEqualTo(new ScheduleStatus.Attempt(time.now(), "no space left on device"));
    assertThat(snapshots.status("s1").files())
        .extracting(file -> file.name() + " " + file.bytes())
        .containsExactly(
            "consul-00000003-20260101T030000Z.snap " + archive.length,
            "consul-00000002-20260101T020000Z.snap " + archive.length);
  }

  @Test
  void isFailingFromAFailedAttemptToTheNextSuccess() {
    diskFull = true;
    ScheduledSnapshots snapshots = start(HOUR, 2);
    assertThat(snapshots.isFailing()).isFalse();
    time.advance(HOUR);
    assertThat(snapshots.isFailing()).isTrue();
    diskFull = false;
    time.advance(HOUR);
    assertThat(snapshots.isFailing()).isFalse();
  }

  @Test
  void reportsTheFilesFromBeforeARestart() {
    ScheduledSnapshots before = start(HOUR, 2);
    time.advance(HOUR);
    before.close();
    assertThat(start(HOUR, 2).status("s1").files()).hasSize(1);
  }

  @Test
  void stopsWhenClosed() throws IOException {
    start(HOUR, 2).close();
    time.advance(Duration.ofHours(3));
    assertThat(names()).isEmpty();
  }

  @Test
  void discardsADamagedSnapshotAndKeepsTheOlderOne() throws IOException {
    ScheduledSnapshots snapshots = start(HOUR, 1);
    time.advance(HOUR);
    byte[] flipped = archive.clone();
    flipped[flipped.length - 6] ^= 1;
    for (byte[] damaged :
        List.of(
            flipped,
            Arrays.copyOf(archive, archive.length - 1),
            archive("another state"),
            new byte[0])) {
      archive = damaged;
      time.advance(HOUR);
      assertThat(error(snapshots)).startsWith("failed to verify the written snapshot: ");
      assertThat(names()).containsExactly("consul-00000001-20260101T010000Z.snap");
    }
  }

  @Test
  void keepsTheGoodSnapshotsAndOneMoreWhileTheCommandFails() throws IOException {
    try (var _ = start(HOUR, 2)) {
      time.advance(Duration.ofHours(2));
    }
    command = List.of("/missing/program", "--password=secret");
    try (ScheduledSnapshots snapshots = start(HOUR, 2)) {
      time.advance(Duration.ofHours(5));
      assertThat(snapshots.isFailing()).isTrue();
      assertThat(error(snapshots)).contains("/missing/program").doesNotContain("secret");
      assertThat(snapshots.status("s1").files()).hasSize(2);
      assertThat(names())
          .containsExactly(
              "consul-00000001-20260101T010000Z.snap",
              "consul-00000002-20260101T020000Z.snap",
              "consul-00000007-20260101T070000Z.snap.unsent");
    }
    command = List.of();
    start(HOUR, 2);
    time.advance(HOUR);
    assertThat(names())
        .containsExactly(
            "consul-00000002-20260101T020000Z.snap", "consul-00000008-20260101T080000Z.snap");
  }

  @Test
  @ProcessTier
  void passesOnlyIntactSnapshotsToTheCommandWhichMayMoveThem() {
    Path remote = folder.resolve("remote");
    command = List.of("mv", "{file}", remote.toString());
    ScheduledSnapshots snapshots = start(HOUR, 2);
    time.advance(HOUR);
    assertThat(error(snapshots)).isEmpty();
    archive = archive("another state");
    time.advance(HOUR);
    assertThat(remote).hasBinaryContent(archive("the state"));
  }

  private static String error(ScheduledSnapshots snapshots) {
    return Objects.requireNonNull(snapshots.status("s1").last()).error();
  }

  /// Returns an archive that has the checksum of "the state".
  static byte[] archive(String state) {
    var bytes = new ByteArrayOutputStream();
    try (var tar = new GZIPOutputStream(bytes)) {
      add(tar, "meta.json", "{}");
      add(tar, "state.bin", state);
      add(tar, "SHA256SUMS", sum("{}") + "  meta.json\n" + sum("the state") + "  state.bin\n");
      Tar.writeEnd(tar);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void add(OutputStream tar, String name, String content) throws IOException {
    Tar.writeHeader(tar, name, content.length(), 0);
    tar.write(content.getBytes(UTF_8));
    Tar.writePadding(tar, content.length());
  }

  private static String sum(String content) {
    return HexFormat.of().formatHex(Sha256.newDigest().digest(content.getBytes(UTF_8)));
  }

  private ScheduledSnapshots start(Duration interval, int retain) {
    return ScheduledSnapshots.start(
        new SnapshotSchedule(
            interval, retain, Optional.empty(), new SnapshotCommandConfig(command, HOUR)),
        folder.resolve("deep"),
        this::write,
        () -> leads,
        time,
        time,
        Runnable::run);
  }

  private void write(OutputStream out) throws IOException {
    out.write(archive);
    whileWriting.run();
    if (diskFull) {
      throw new IOException("no space left on device");
    }
  }

  private List<String> names() throws IOException {
    Path deep = folder.resolve("deep");
    if (!Files.exists(deep)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(deep)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
