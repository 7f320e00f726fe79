package org.consulkv.faults.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.Random;
import org.consulkv.faults.node.Node;

/// Kinds of files in the data directory of a server, and parts of them.
public enum DataFile {
  /// The last entry of the open segment.
  LOG_END("raft/[^/]+/current/log_inprogress_\\d+"),
  /// Another entry of the open segment.
  LOG_MIDDLE("raft/[^/]+/current/log_inprogress_\\d+"),
  CLOSED_SEGMENT("raft/[^/]+/current/log_\\d+-\\d+"),
  SNAPSHOT("raft/[^/]+/sm/snapshot\\.\\d+_\\d+"),
  RAFT_META("raft/[^/]+/current/raft-meta"),
  RAFT_META_CONF("raft/[^/]+/current/raft-meta\\.conf"),
  VOTE("raft/[^/]+/vote"),
  MEMBERS("raft/[^/]+/members"),
  PROGRESS("raft/[^/]+/progress"),
  CLUSTER("raft/cluster"),
  NODE_ID("node-id"),
  SERVER_METADATA("server_metadata\\.json"),
  GOSSIP_MEMBERS("serf/local\\.snapshot");

  private static final int SEGMENT_HEADER_BYTES = 8;
  private static final int CHECKSUM_BYTES = 4;

  private final String pattern;

  DataFile(String pattern) {
    this.pattern = pattern;
  }

  /// Returns the newest file of this kind, unless it is empty.
  public Optional<Path> find(Node server) {
    return server.files(pattern).stream()
        .max(Comparator.comparingLong(DataFile::index))
        .filter(file -> file.toFile().length() > 0);
  }

  private static long index(Path file) {
    return Long.parseLong("0" + file.getFileName().toString().replaceFirst(".*\\D", ""));
  }

  /// Flips a random bit, and returns the file.
  public Path flipBit(Node server, Random random) {
    Path file =
        find(server)
            .orElseThrow(() -> new AssertionError(server.settings().dataDir() + " has no " + this));
    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
      byte[] bytes = Files.readAllBytes(file);
      int offset = offset(bytes, random);
      int bit = random.nextInt(Byte.SIZE);
      out.seek(offset);
      out.write(bytes[offset] ^ (1 << bit));
      System.out.printf("flipped bit %d of byte %d in %s%n", bit, offset, file);
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int offset(byte[] bytes, Random random) {
    if (this != LOG_END && this != LOG_MIDDLE) {
      return random.nextInt(bytes.length);
    }
    int last = SEGMENT_HEADER_BYTES;
    int end = last;
    while (end < bytes.length && bytes[end] != 0) {
      last = end;
      end = Math.min(bytes.length, endOfEntry(bytes, last));
    }
    return this == LOG_END ? random.nextInt(last, end) : random.nextInt(SEGMENT_HEADER_BYTES, last);
  }

  /// An entry consists of its length as a varint, its content and a checksum.
  private static int endOfEntry(byte[] bytes, int start) {
    int at = start;
    int length = 0;
    do {
      length |= (bytes[at] & 0x7f) << (7 * (at - start));
    } while (bytes[at++] < 0);
    return at + length + CHECKSUM_BYTES;
  }
}
