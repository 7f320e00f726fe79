package org.consulkv.state.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.StateVersion;
import org.consulkv.state.Transaction;
import org.consulkv.state.codec.TextPool;
import org.consulkv.state.history.HistoryUsage;
import org.consulkv.state.restore.UploadDecoder;
import org.consulkv.state.restore.UploadSpool;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Apply cannot fail by size: while a command of any type is applied, the heap holds no more than
/// the state counts for ([Store#bytes], before or afterwards) and a constant. Servers refuse writes
/// by that count, so it must include the copies that the removal of a row may need.
///
/// Each type of [CommandCodec] is tried on each [Crowd], so a new command needs no code here. Of
/// many [AimedCommands], the one that allocates most on a small crowd is applied to a large one, in
/// a JVM whose heap is filled until only the allowed memory is left.
@ProcessTier
class ApplyMemoryTest {
  private static final long SMALL_BYTES = 256 << 10;
  private static final long LARGE_BYTES = 32 << 20;

  /// Includes new versions of the activity log and the history, beside those that readers have.
  private static final long CONSTANT_BYTES = 4 << 20;

  private static final int SAMPLES = 150;
  private static final int BALLAST_BYTES = 16 << 10;
  private static final String FITS = "fits: ";
  private static final String EXCEEDS = "exceeds: ";

  @ParameterizedTest
  @EnumSource
  void noCommandNeedsMoreMemoryThanTheStateCountsFor(Crowd crowd) throws Exception {
    assertAllFit(crowd, StateVersion.latest());
  }

  /// The activity log evicts in another way there.
  @ParameterizedTest
  @EnumSource(
      names = {"SESSIONS_OF_AN_AGENTLESS_CHECK", "FAILURES_IN_MAINTENANCE", "LARGE_ACTIVITY_LOG"})
  void norBeforeTheUpgradeIsFinalized(Crowd crowd) throws Exception {
    assertAllFit(crowd, StateVersion.FAIR_ACTIVITY - 1);
  }

  private static void assertAllFit(Crowd crowd, int version) throws Exception {
    Process probe =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-Xmn160m",
                "-XX:+UseSerialGC",
                "-XX:SurvivorRatio=1000",
                "-XX:MarkSweepDeadRatio=0",
                "-cp",
                System.getProperty("java.class.path"),
                ApplyMemoryTest.class.getName(),
                crowd.name(),
                Integer.toString(version))
            .redirectErrorStream(true)
            .start();
    try {
      String report = new String(probe.getInputStream().readAllBytes(), UTF_8);

      assertThat(probe.waitFor()).as(report).isZero();
      assertThat(report).doesNotContain(EXCEEDS);
      assertThat(report).as("a command that touches the crowd").contains(FITS);
    } finally {
      probe.destroyForcibly();
    }
  }

  /// Prints a line for each type of command that touches many rows of a crowd.
  public static void main(String[] arguments) throws Exception {
    Crowd crowd = Crowd.valueOf(arguments[0]);
    int version = Integer.parseInt(arguments[1]);
    Snapshot small = crowd.build(version, SMALL_BYTES).store.snapshot();
    byte[] large = crowd.build(version, LARGE_BYTES).image();
    for (Bytes command : costlyCommands(small, load(large).snapshot())) {
      System.out.println((fits(command, large) ? FITS : EXCEEDS) + CommandCodec.decode(command));
    }
  }

  private static List<Bytes> costlyCommands(Snapshot small, Snapshot large)
      throws ReflectiveOperationException {
    List<Bytes> commands = new ArrayList<>();
    for (Class<? extends Command> type : CommandCodec.types()) {
      Bytes command = aimed(type, large, costliestSeed(type, small)).orElseThrow();
      if (allocatedBytes(command, large) > CONSTANT_BYTES / 4) {
        commands.add(command);
      }
    }
    return commands;
  }

  private static int costliestSeed(Class<? extends Command> type, Snapshot state)
      throws ReflectiveOperationException {
    int costliest = 0;
    long mostBytes = -1;
    for (int seed = 0; seed < SAMPLES; seed++) {
      long bytes = aimed(type, state, seed).map(it -> allocatedBytes(it, state)).orElse(-1L);
      if (bytes > mostBytes) {
        mostBytes = bytes;
        costliest = seed;
      }
    }
    return costliest;
  }

  /// The clock of the command is ahead, so that keys have expired. Its wall clock may have jumped
  /// back, which rewrites the history.
  private static Optional<Bytes> aimed(Class<? extends Command> type, Snapshot state, int seed)
      throws ReflectiveOperationException {
    var gen = new Gen(seed, 1);
    var clock = new Stamp.ClockReading(1, 1000, state.index());
    var stamp = new Stamp(gen.oneOf(Crowd.NOW_MILLIS, Crowd.NOW_MILLIS / 2), "", clock);
    return new AimedCommands(gen, state).next(type).map(it -> CommandCodec.encode(it, stamp));
  }

  /// An upper limit of the memory that the command needs.
  private static long allocatedBytes(Bytes encoded, Snapshot state) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    LoggedCommand command = LoggedCommand.decode(encoded, new TextPool());
    long before = threads.getCurrentThreadAllocatedBytes();
    var _ =
        command.apply(
            Transaction.unpublished(state),
            new HistoryUsage(),
            new UploadDecoder(UploadSpool.NONE));
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private static boolean fits(Bytes command, byte[] image) throws IOException {
    long allowedBytes = countedBytes(command, image) + CONSTANT_BYTES;
    long emptyBytes = liveBytes();
    Store store = load(image);
    ArrayDeque<byte[]> ballast = fillHeapExcept(allowedBytes - (liveBytes() - emptyBytes));
    try {
      var _ = store.apply(List.of(command));
      return true;
    } catch (OutOfMemoryError _) {
      return false;
    } finally {
      Reference.reachabilityFence(ballast);
    }
  }

  private static long countedBytes(Bytes command, byte[] image) throws IOException {
    Store store = load(image);
    long before = store.bytes();
    var _ = store.apply(List.of(command));
    return Math.max(before, store.bytes());
  }

  /// The change log has its own share of the heap, so it is kept small.
  private static Store load(byte[] image) throws IOException {
    var store = new Store(1024, 64 << 10, Runnable::run);
    store.restore(new ByteArrayInputStream(image));
    return store;
  }

  private static long liveBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static ArrayDeque<byte[]> fillHeapExcept(long freeBytes) {
    var ballast = new ArrayDeque<byte[]>((int) (Runtime.getRuntime().maxMemory() / BALLAST_BYTES));
    try {
      while (true) {
        ballast.add(new byte[BALLAST_BYTES]);
      }
    } catch (OutOfMemoryError _) {
      for (long freed = 0; freed < freeBytes; freed += BALLAST_BYTES) {
        ballast.removeLast();
      }
      return ballast;
    }
  }
}
