package org.consulkv.consensus.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.batch.EntryCodec;
import org.consulkv.ports.Invariant;
import org.consulkv.testkit.fuzz.FuzzTarget;

/// Segments of the Raft log, and the lists of commands in their entries.
public class LogSegmentFuzzTest extends FuzzTarget {
  private final Path file = Files.createTempFile("segment", null);

  public LogSegmentFuzzTest() throws IOException {
    file.toFile().deleteOnExit();
  }

  @Override
  protected void decode(byte[] input) throws Exception {
    scan(input);
    scan(segmentWith(input));
    // A server stops at an entry that it cannot read.
    attempt(
        Invariant.Broken.class,
        () -> EntryCodec.decode(ByteBuffer.wrap(input)),
        commands ->
            assertThat(EntryCodec.decode(ByteBuffer.wrap(EntryCodec.encode(commands))))
                .isEqualTo(commands));
  }

  /// Damage is a result, never an exception, and truncation removes it without losing an entry.
  private void scan(byte[] content) throws IOException {
    var segment = new LogSegment(file, 1, Long.MAX_VALUE);
    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
      out.write(content);
      out.setLength(content.length);
      LogSegment.Scan scan = segment.scan(Long.MAX_VALUE);
      var _ = segment.remainder(scan.intactBytes(), scan.last());
      if (scan.last() > 0) {
        out.setLength(scan.intactBytes());
        assertThat(segment.scan(Long.MAX_VALUE))
            .isEqualTo(
                new LogSegment.Scan(
                    scan.last(),
                    scan.term(),
                    scan.intactBytes(),
                    scan.longestEntryBytes(),
                    Optional.empty()));
      }
    }
  }

  /// Adds the checksums that a fuzzer would not find.
  private static byte[] segmentWith(byte[]... entries) {
    var out = new ByteArrayOutputStream();
    out.writeBytes("RaftLog1".getBytes(UTF_8));
    for (byte[] entry : entries) {
      byte[] framed = EntryCodec.encode(List.of(Bytes.owning(entry))); // a version, then the length
      var checksum = new CRC32C();
      checksum.update(framed, 1, framed.length - 1);
      out.write(framed, 1, framed.length - 1);
      out.writeBytes(ByteBuffer.allocate(4).putInt((int) checksum.getValue()).array());
    }
    return out.toByteArray();
  }

  @Override
  protected List<byte[]> seeds() {
    byte[] first = {8, 1, 16, 1, 26, 1, 0};
    return List.of(
        first,
        segmentWith(first, new byte[] {8, 1, 16, 2}, new byte[] {8, 2, 16, 3}),
        EntryCodec.encode(List.of(Bytes.utf8("a"), Bytes.utf8("b".repeat(200)))));
  }
}
