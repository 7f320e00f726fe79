package org.consulkv.server.cluster.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotArchiveTest {
  private static final byte[] STATE = "the state, ".repeat(20_000).getBytes(UTF_8);

  @TempDir Path spool;

  @Test
  void restoresTheSavedState() throws IOException {
    try (UploadedSnapshot received = receive(archive())) {
      assertThat(received.open().readAllBytes()).isEqualTo(STATE);
    }
    assertThat(spooled()).isEmpty();
  }

  @Test
  @ProcessTier
  void canBeListedByTar() throws Exception {
    Path file = spool.resolve("a.snap");
    Files.write(file, archive());
    Process tar = new ProcessBuilder("tar", "tzf", file.toString()).start();
    assertThat(new String(tar.getInputStream().readAllBytes(), UTF_8).lines())
        .containsExactly("meta.json", "state.bin", "SHA256SUMS");
    assertThat(tar.waitFor()).isZero();
  }

  @Test
  void verifiesAFile() throws IOException {
    byte[] bytes = archive();
    Path file = Files.write(spool.resolve("a.snap"), bytes);
    SnapshotArchive.verify(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
    assertThatThrownBy(() -> SnapshotArchive.verify(file)).hasMessage("unexpected EOF");
  }

  @Test
  void describesItsContent() throws IOException {
    SnapshotMeta meta = saved().meta();
    assertThat(meta.index()).isEqualTo(42);
    assertThat(meta.size()).isEqualTo(STATE.length);
    assertThat(new String(meta.toJson(), UTF_8))
        .isEqualTo(
            "{\"Version\":1,\"ID\":\"3-42-1000\",\"Index\":42,\"Term\":3,\"Configuration\":"
                + "{\"Servers\":[{\"Suffrage\":0,\"ID\":\"n\",\"Address\":\"127.0.0.1:8300\"}]},"
                + "\"ConfigurationIndex\":1,\"Size\":220000,\"ACLDefaultPolicy\":\"allow\"}");
  }

  @Test
  void isRefusedWhenItIsEmpty() {
    assertRefused(new byte[0], "failed to decompress snapshot: EOF");
  }

  @Test
  void isRefusedWhenItIsNotAnArchive() {
    assertRefused("garbage".getBytes(UTF_8), "failed to decompress snapshot: unexpected EOF");
    assertRefused(
        "garbage that is longer".getBytes(UTF_8),
        "failed to decompress snapshot: gzip: invalid header");
  }

  @Test
  void isRefusedWhenItIsTruncatedAnywhere() throws IOException {
    byte[] whole = archive();
    for (int length = 11; length < whole.length; length += 37) {
      byte[] part = java.util.Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> receive(part)).isInstanceOf(ApiException.class);
    }
    assertThat(spooled()).isEmpty();
  }

  @Test
  void isRefusedWhenItsStateWasChanged() throws IOException {
    byte[] tar = new GZIPInputStream(new ByteArrayInputStream(archive())).readAllBytes();
    tar[tar.length / 2] ^= 1;
    var changed = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(changed)) {
      gzip.write(tar);
    }
    assertRefused(
        changed.toByteArray(),
        "failed to read snapshot file: failed checking integrity of snapshot: hash check failed"
            + " for \"state.bin\"");
  }

  @Test
  void isRefusedWhenItExpandsBeyondTheLimit() throws IOException {
    InputStream in = new ByteArrayInputStream(archive());
    assertThatThrownBy(() -> UploadedSnapshot.receive(in, spool, STATE.length - 1))
        .hasMessageContaining("it expands to more than");
    assertThat(spooled()).isEmpty();
  }

  @Test
  void isRefusedWhenItContinuesAfterItsEnd() throws IOException {
    var padded = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(padded)) {
      new GZIPInputStream(new ByteArrayInputStream(archive())).transferTo(gzip);
      gzip.write(new byte[2 << 20]);
    }
    assertRefused(
        padded.toByteArray(),
        "failed to read snapshot file: unexpected data after the end of the archive");
  }

  private void assertRefused(byte[] archive, String message) {
    assertThatThrownBy(() -> receive(archive)).isInstanceOf(ApiException.class).hasMessage(message);
  }

  private UploadedSnapshot receive(byte[] archive) {
    InputStream in = new ByteArrayInputStream(archive);
    return UploadedSnapshot.receive(in, spool);
  }

  private static byte[] archive() throws IOException {
    var out = new ByteArrayOutputStream();
    saved().writeTo(out);
    return out.toByteArray();
  }

  private static SnapshotArchive saved() throws IOException {
    return SnapshotArchive.of(
        out -> out.write(STATE),
        42,
        3,
        List.of(new Peer("n", "127.0.0.1:8300", true)),
        "allow",
        Instant.ofEpochSecond(1));
  }

  private List<Path> spooled() throws IOException {
    try (Stream<Path> files = Files.list(spool)) {
      return files.toList();
    }
  }
}
