package org.consulkv.server.cluster.operator;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.file.DirectInput;
import org.consulkv.base.tar.Tar;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.StateMachine.SnapshotImage;

/// A snapshot of the state for download: a gzipped tar archive with `meta.json`, `state.bin` and
/// `SHA256SUMS`. The state is encoded twice, first for its size and checksum and then for the
/// content, so that no temporary file is needed.
///
/// Threading: immutable. Both passes block, so call them on a thread that may.
public final class SnapshotArchive {
  static final String META = "meta.json";
  static final String STATE = "state.bin";
  static final String SUMS = "SHA256SUMS";

  private final SnapshotImage image;
  private final SnapshotMeta meta;
  private final String stateSum;
  private final Instant at;

  private SnapshotArchive(SnapshotImage image, SnapshotMeta meta, String stateSum, Instant at) {
    this.image = image;
    this.meta = meta;
    this.stateSum = stateSum;
    this.at = at;
  }

  static SnapshotArchive of(
      SnapshotImage image,
      long index,
      long term,
      List<Peer> peers,
      String defaultPolicy,
      Instant at)
      throws IOException {
    MessageDigest sum = Sha256.newDigest();
    var counter = new Counter();
    try (var out = new DigestOutputStream(counter, sum)) {
      image.writeTo(out);
    }
    String id = term + "-" + index + "-" + at.toEpochMilli();
    var meta = new SnapshotMeta(id, index, term, peers, counter.count, defaultPolicy);
    return new SnapshotArchive(image, meta, hex(sum), at);
  }

  /// Reads a whole archive, and checks its structure and checksums as a restore does.
  ///
  /// @throws IOException if it is damaged or cannot be read
  public static void verify(Path file) throws IOException {
    try (InputStream in = DirectInput.open(file);
        var tar = new GZIPInputStream(in, 1 << 16)) {
      String _ = UploadedSnapshot.read(tar, OutputStream.nullOutputStream(), Long.MAX_VALUE);
    } catch (EOFException e) {
      throw new IOException("unexpected EOF", e);
    }
  }

  public SnapshotMeta meta() {
    return meta;
  }

  /// Writes the whole archive and leaves the stream open.
  public void writeTo(OutputStream out) throws IOException {
    byte[] metaJson = meta.toJson();
    MessageDigest metaSum = Sha256.newDigest();
    metaSum.update(metaJson);
    String sums = hex(metaSum) + "  " + META + "\n" + stateSum + "  " + STATE + "\n";
    var gzip = new AdaptiveGzip(out);
    writeFile(gzip, META, metaJson);
    Tar.writeHeader(gzip, STATE, meta.size(), at.getEpochSecond());
    image.writeTo(gzip);
    Tar.writePadding(gzip, meta.size());
    writeFile(gzip, SUMS, sums.getBytes(US_ASCII));
    Tar.writeEnd(gzip);
    gzip.finish();
    gzip.flush();
  }

  private void writeFile(OutputStream out, String name, byte[] content) throws IOException {
    Tar.writeHeader(out, name, content.length, at.getEpochSecond());
    out.write(content);
    Tar.writePadding(out, content.length);
  }

  static String hex(MessageDigest digest) {
    return HexFormat.of().formatHex(digest.digest());
  }

  private static final class Counter extends OutputStream {
    private long count;

    @Override
    public void write(int b) {
      count++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      count += length;
    }
  }
}
