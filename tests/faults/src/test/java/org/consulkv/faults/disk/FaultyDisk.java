package org.consulkv.faults.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Shell;

/// Controls the library `faulty-disk.c`, which injects faults into the accesses of a process to its
/// data directory. A disk has one fault at a time, which outlasts restarts of the process.
///
/// Threading: one thread controls a disk. All state is in files beside the data directory.
public final class FaultyDisk {
  static final Duration FOREVER = Duration.ofMillis(Integer.MAX_VALUE);
  static final int EIO = 5;
  static final int ENOSPC = 28;
  static final int EROFS = 30;

  private static final String WATCHED = "watched";

  // The layout of `struct control`.
  private static final int HITS_OFFSET = 8;
  private static final int CONTROL_BYTES = 24 + 4096;

  /// Kinds of calls, in the order of their bits in the library.
  enum Call {
    OPEN,
    READ,
    WRITE,
    /// Makes a file longer, or creates a directory.
    ALLOCATE,
    SYNC,
    /// Creates, renames, truncates or deletes a file, or opens it for writing.
    MODIFY,
    /// Asks for the free space. Instead of failing, it reports none.
    FREE_SPACE
  }

  private final Path root;
  private final Path state;
  private final Path control;

  FaultyDisk(Path root) {
    this.root = root;
    this.state = root.resolveSibling(root.getFileName() + ".disk");
    this.control = state.resolve("control");
  }

  /// Gives a node a disk that works until a fault is injected.
  public static NodeSettings attach(NodeSettings settings) {
    Distribution plain = settings.distribution();
    Map<String, String> environment = new HashMap<>(plain.environment());
    environment.putAll(new FaultyDisk(settings.dataDir()).create());
    return settings.running(new Distribution(plain.executable(), environment, plain.isConsul()));
  }

  /// Returns the disk of a node whose settings came from [#attach].
  public static FaultyDisk of(Node node) {
    return new FaultyDisk(node.settings().dataDir());
  }

  /// Compiles the library, and returns the environment of a process that uses it.
  Map<String, String> create() {
    Path source = state.resolve("faulty-disk.c");
    String library = state.resolve("faulty-disk.so").toString();
    try (InputStream in = requireNonNull(FaultyDisk.class.getResourceAsStream("faulty-disk.c"))) {
      Files.createDirectories(state);
      Files.copy(in, source);
      Files.write(control, new byte[CONTROL_BYTES]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Shell.run(
        List.of("gcc", "-shared", "-fPIC", "-pthread", "-o", library, source.toString(), "-ldl"));
    return Map.of(
        "LD_PRELOAD", library,
        "FAULTY_DISK_ROOT", root.toString(),
        "FAULTY_DISK_STATE", state.toString());
  }

  /// Delays each sync until this time has passed or the disk is healed.
  public void delaySyncs(Duration delay) {
    delay(delay, Call.SYNC);
  }

  void delay(Duration delay, Call... calls) {
    set("", 0, delay, calls);
  }

  void fail(int errno, Call... calls) {
    set("", errno, Duration.ZERO, calls);
  }

  /// Fails the reads of the files whose path contains this text.
  void failReadsOf(String pathPart) {
    set(pathPart, EIO, Duration.ZERO, Call.READ);
  }

  /// Only counts these calls on a file.
  void watch(Path file, Call... calls) {
    set(file.toString(), 0, Duration.ZERO, calls);
    try {
      Files.deleteIfExists(state.resolve(WATCHED));
      Files.createLink(state.resolve(WATCHED), file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Whether this is the file that was last watched, which may have been renamed since.
  boolean isWatched(Path file) {
    try {
      return Files.isSameFile(file, state.resolve(WATCHED));
    } catch (NoSuchFileException deleted) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Ends the fault. Calls that hang continue.
  public void heal() {
    select(0);
  }

  /// Returns the number of calls that the latest fault has affected.
  public long hits() {
    try {
      return ByteBuffer.wrap(Files.readAllBytes(control))
          .order(ByteOrder.nativeOrder())
          .getLong(HITS_OFFSET);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  UnsyncedWrites unsyncedWrites() {
    return new UnsyncedWrites(state);
  }

  private void set(String pathPart, int errno, Duration delay, Call... calls) {
    heal();
    ByteBuffer fault = buffer(CONTROL_BYTES).position(HITS_OFFSET).putLong(0);
    fault.putInt(errno).putInt(Math.toIntExact(delay.toMillis())).put(pathPart.getBytes(UTF_8));
    write(fault);
    List<Call> bits = List.of(Call.values());
    select(Stream.of(calls).mapToLong(call -> 1L << bits.indexOf(call)).sum());
  }

  private void select(long calls) {
    write(buffer(Long.BYTES).putLong(calls));
  }

  private void write(ByteBuffer bytes) {
    try {
      byte[] content = new byte[bytes.capacity()];
      bytes.get(0, content);
      Files.write(control, content, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
  }
}
