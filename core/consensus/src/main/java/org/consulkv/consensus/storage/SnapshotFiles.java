package org.consulkv.consensus.storage;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.base.file.DirectInput;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.ports.StateMachine.SnapshotImage;
import org.jspecify.annotations.Nullable;

/// The snapshots in one directory. A file is named after the last entry that it covers and ends
/// with a trailer: the length of the state, its CRC-32C and a magic number.
///
/// Threading: thread-safe, but only one thread at a time may call [#write] and [#retain].
public final class SnapshotFiles {
  /// A snapshot is sent in parts of this size.
  public static final int PART_BYTES = 1 << 20;

  private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
  private static final String SET_ASIDE_SUFFIX = ".damaged";
  private static final int MAGIC = 0x636b7631; // "ckv1"
  private static final int TRAILER_BYTES = Long.BYTES + Integer.BYTES + Integer.BYTES;
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path directory;

  /// Result of the last listing of the directory.
  private volatile @Nullable List<Snapshot> cached;

  public SnapshotFiles(Path directory) {
    this.directory = directory;
  }

  public Path directory() {
    return directory;
  }

  /// A finished snapshot.
  ///
  /// @param at the last entry that it covers
  public record Snapshot(Path file, TermIndex at) {
    /// Opens the state, without the trailer.
    ///
    /// @param progress receives the length of each piece that is read from the file
    /// @throws IOException if the file cannot be read, is truncated, or its checksum is wrong
    public InputStream open(LongConsumer progress) throws IOException {
      verify(Files::newInputStream);
      long stateBytes = Files.size(file) - TRAILER_BYTES;
      return new BufferedInputStream(
          new BoundedInputStream(Files.newInputStream(file), stateBytes, progress), BUFFER_BYTES);
    }

    public void verify(DirectInput.Opener opener) throws IOException {
      long stateBytes = Files.size(file) - TRAILER_BYTES;
      if (stateBytes < 0) {
        throw new IOException("snapshot " + file + " is truncated");
      }
      var checksum = new CRC32C();
      try (var raw = new BufferedInputStream(opener.open(file), BUFFER_BYTES);
          var in = new DataInputStream(raw)) {
        new CheckedInputStream(new BoundedInputStream(raw, stateBytes, _ -> {}), checksum)
            .transferTo(OutputStream.nullOutputStream());
        boolean intact =
            in.readLong() == stateBytes
                && in.readInt() == (int) checksum.getValue()
                && in.readInt() == MAGIC;
        if (!intact) {
          throw new IOException("the checksum of snapshot " + file + " is wrong");
        }
      }
    }
  }

  /// The newest finished snapshot. Ratis asks for it with every entry that a follower receives, so
  /// the directory is not listed again: every change through this class does that, as does
  /// [#newestFirst].
  public Optional<Snapshot> newest() throws IOException {
    List<Snapshot> found = cached;
    return (found == null ? newestFirst() : found).stream().findFirst();
  }

  /// Lists all finished snapshots, the newest first.
  public synchronized List<Snapshot> newestFirst() throws IOException {
    List<Snapshot> found = Files.isDirectory(directory) ? listSnapshots() : List.of();
    cached = found;
    return found;
  }

  private List<Snapshot> listSnapshots() throws IOException {
    var snapshots = new ArrayList<Snapshot>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          snapshots.add(
              new Snapshot(
                  file,
                  TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))));
        }
      }
    }
    snapshots.sort(Comparator.comparing(Snapshot::at).reversed());
    return snapshots;
  }

  /// Writes a snapshot durably. Leaves no file behind if this fails.
  public Snapshot write(SnapshotImage image, TermIndex at) throws IOException {
    Path finished = directory.resolve(name(at));
    try {
      DurableFiles.write(finished, out -> write(image, out));
    } catch (IOException e) {
      throw new IOException("cannot write snapshot " + finished, e);
    }
    newestFirst();
    return new Snapshot(finished, at);
  }

  /// Like [#write], but reads the file back from the disk before it counts.
  public Snapshot writeVerified(SnapshotImage image, TermIndex at) throws IOException {
    Path unverified = directory.resolve("unverified" + DurableFiles.TEMPORARY_SUFFIX);
    try {
      DurableFiles.write(unverified, out -> write(image, out));
      new Snapshot(unverified, at).verify(DirectInput::open);
      add(unverified, at);
    } finally {
      Files.deleteIfExists(unverified);
    }
    return new Snapshot(directory.resolve(name(at)), at);
  }

  /// Adds a snapshot that was received from another server, durably.
  ///
  /// @param received the complete file with its trailer, in the same file system
  void add(Path received, TermIndex at) throws IOException {
    DurableFiles.move(received, directory.resolve(name(at)));
    newestFirst();
  }

  /// File name of a snapshot; the same on every server.
  public static String name(TermIndex at) {
    return "snapshot." + at.getTerm() + "_" + at.getIndex();
  }

  /// Whether a file is named like a snapshot that ends at or before this entry.
  static boolean endsBy(Path file, long entry) {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    return name.matches() && Long.parseLong(name.group(2)) <= entry;
  }

  /// Renames a damaged snapshot so that it is not read again but can be examined until the next one
  /// is written.
  public void setAside(Snapshot damaged) throws IOException {
    Files.move(
        damaged.file(),
        directory.resolve(damaged.file().getFileName() + SET_ASIDE_SUFFIX),
        StandardCopyOption.REPLACE_EXISTING);
    newestFirst();
  }

  private void deleteAll(String suffix) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        if (file.toString().endsWith(suffix)) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  /// Deletes old, damaged and unfinished snapshots. Keeps the newest snapshot, and up to `count` in
  /// total of those after which the log has all entries.
  ///
  /// @param logStart index of the first entry in the log
  public void retain(int count, long logStart) throws IOException {
    List<Snapshot> snapshots = newestFirst();
    for (int i = 1; i < snapshots.size(); i++) {
      Snapshot old = snapshots.get(i);
      if (i >= count || old.at().getIndex() + 1 < logStart) {
        Files.deleteIfExists(old.file());
      }
    }
    deleteAll(DurableFiles.TEMPORARY_SUFFIX);
    deleteAll(SET_ASIDE_SUFFIX);
    newestFirst();
  }

  /// Writes the content of a snapshot file.
  public static void write(SnapshotImage image, OutputStream out) throws IOException {
    var checksum = new CRC32C();
    var state = new CountingOutputStream(new CheckedOutputStream(out, checksum));
    image.writeTo(state);
    state.flush();
    var trailer = new DataOutputStream(out);
    trailer.writeLong(state.count);
    trailer.writeInt((int) checksum.getValue());
    trailer.writeInt(MAGIC);
    trailer.flush();
  }

  private static final class CountingOutputStream extends FilterOutputStream {
    private long count;

    CountingOutputStream(OutputStream out) {
      super(out);
    }

    @Override
    public void write(int b) throws IOException {
      out.write(b);
      count++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      count += length;
    }
  }

  /// Reads a stream up to a given length.
  private static final class BoundedInputStream extends FilterInputStream {
    private final LongConsumer progress;
    private long left;

    BoundedInputStream(InputStream in, long length, LongConsumer progress) {
      super(in);
      this.left = length;
      this.progress = progress;
    }

    @Override
    public int read() throws IOException {
      if (left == 0) {
        return -1;
      }
      int next = super.read();
      if (next >= 0) {
        left--;
        progress.accept(1);
      }
      return next;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (left == 0 && length > 0) {
        return -1;
      }
      int count = super.read(target, offset, (int) Math.min(length, left));
      if (count > 0) {
        left -= count;
        progress.accept(count);
      }
      return count;
    }

    @Override
    public long skip(long count) throws IOException {
      long skipped = super.skip(Math.min(count, left));
      left -= skipped;
      return skipped;
    }

    @Override
    public int available() throws IOException {
      return (int) Math.min(super.available(), left);
    }

    @Override
    public boolean markSupported() {
      return false;
    }
  }
}
