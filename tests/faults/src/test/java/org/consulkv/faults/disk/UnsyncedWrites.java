package org.consulkv.faults.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Undoes the writes that a process has not synced, from the records of `faulty-disk.c`.
final class UnsyncedWrites {
  private static final String UNDO = ".undo";
  private static final int HEADER_BYTES = 3 * Long.BYTES;
  private static final int SECTOR_BYTES = 512;

  private final Path state;

  UnsyncedWrites(Path state) {
    this.state = state;
  }

  /// Whether the content of a file differs from the synced one, other than by preallocation. The
  /// process may be running.
  boolean haveChanged(Path file) {
    try {
      byte[] written = Files.readAllBytes(file);
      Path undo = state.resolve(Files.getAttribute(file, "unix:ino") + UNDO);
      return !Arrays.equals(written, Arrays.copyOf(synced(written, undo), written.length));
    } catch (NoSuchFileException syncedOrRenamed) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Changes all files as a power cut does. The process must have ended.
  void lose(PowerCut cut, Random random) {
    try (Stream<Path> files = Files.list(state)) {
      for (Path undo : files.filter(file -> file.toString().endsWith(UNDO)).sorted().toList()) {
        Path link = state.resolve(undo.getFileName().toString().replace(UNDO, ".file"));
        byte[] written = Files.readAllBytes(link);
        Files.write(link, remainder(cut, synced(written, undo), written, random));
        Files.delete(undo);
        Files.delete(link);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] remainder(PowerCut cut, byte[] synced, byte[] written, Random random) {
    byte[] result = Arrays.copyOf(synced, written.length);
    int[] changed =
        IntStream.range(0, written.length).filter(i -> result[i] != written[i]).toArray();
    if (cut == PowerCut.LOSES_WRITES || changed.length < 2) {
      return synced;
    }
    int lost = changed[random.nextInt(1, changed.length)];
    System.arraycopy(written, 0, result, 0, lost);
    if (cut == PowerCut.REORDERS_WRITES) {
      int next = Math.min(written.length, (lost / SECTOR_BYTES + 1) * SECTOR_BYTES);
      System.arraycopy(written, next, result, next, written.length - next);
    }
    return result;
  }

  /// Returns the content of a file at its last sync.
  private static byte[] synced(byte[] written, Path undo) throws IOException {
    record Write(int offset, int previousSize, ByteBuffer replaced) {}
    List<Write> writes = new ArrayList<>();
    ByteBuffer records = ByteBuffer.wrap(Files.readAllBytes(undo)).order(ByteOrder.nativeOrder());
    while (records.remaining() >= HEADER_BYTES) {
      int offset = Math.toIntExact(records.getLong());
      int length = Math.toIntExact(records.getLong());
      int previousSize = Math.toIntExact(records.getLong());
      if (length > records.remaining()) {
        break; // the write of an incomplete record has not begun
      }
      writes.add(new Write(offset, previousSize, records.slice(records.position(), length)));
      records.position(records.position() + length);
    }
    byte[] content =
        Arrays.copyOf(
            written, writes.isEmpty() ? written.length : writes.getFirst().previousSize());
    for (Write write : writes.reversed()) {
      int length = Math.min(write.replaced().remaining(), content.length - write.offset());
      if (length > 0) {
        write.replaced().get(content, write.offset(), length);
      }
    }
    return content;
  }
}
