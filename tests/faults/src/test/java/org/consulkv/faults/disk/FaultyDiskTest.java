package org.consulkv.faults.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.consulkv.faults.disk.FaultyDisk.Call;
import org.consulkv.faults.node.Shell;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the library with a Java process, because it must replace the functions that the JDK calls.
@FaultTier
class FaultyDiskTest {
  private static final String SYNCED = "s".repeat(100);
  private static final String UNSYNCED = "u".repeat(50_000);

  @TempDir Path folder;

  private Path root;
  private FaultyDisk disk;
  private Map<String, String> environment;

  /// Writes and syncs a file, overwrites its second half without a sync, renames it and reads it.
  static final class Program {
    private Program() {}

    public static void main(String[] arguments) throws IOException {
      Path file = Path.of(arguments[0], "new");
      try (FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        channel.write(UTF_8.encode(SYNCED));
        channel.force(false);
        channel.write(UTF_8.encode(UNSYNCED), SYNCED.length() / 2);
      }
      System.out.println(Files.readString(Files.move(file, file.resolveSibling("file"))).length());
      if (Files.getFileStore(Path.of(arguments[0])).getUsableSpace() == 0) {
        throw new IOException("no free space");
      }
    }
  }

  @BeforeEach
  void createTheDisk() throws IOException {
    root = Files.createDirectory(folder.resolve("data"));
    disk = new FaultyDisk(root);
    environment = disk.create();
  }

  @ParameterizedTest
  @EnumSource
  void failsAndCounts(Call call) {
    disk.fail(FaultyDisk.EIO, call);

    assertThat(Shell.failure(program(root)))
        .contains(call == Call.FREE_SPACE ? "no free space" : "Input/output error");
    assertThat(disk.hits()).isEqualTo(1);
  }

  @Test
  void ignoresOtherDirectories() throws IOException {
    disk.fail(FaultyDisk.EIO, Call.values());

    assertThat(Shell.failure(program(Files.createDirectory(folder.resolve("data2"))))).isEmpty();
    assertThat(disk.hits()).isZero();
  }

  @Test
  void hangsUntilItIsHealed() throws IOException, InterruptedException {
    disk.delaySyncs(FaultyDisk.FOREVER);
    Process process = program(root).start();
    try {
      Await.until(() -> disk.hits() > 0);

      assertThat(process.waitFor(500, TimeUnit.MILLISECONDS)).isFalse();
      assertThat(disk.unsyncedWrites().haveChanged(root.resolve("new"))).isTrue();
    } finally {
      disk.heal();
    }
    assertThat(process.waitFor()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "LOSES_WRITES, s{100}",
    "TEARS_WRITES, s{50}u+\\x00+",
    "REORDERS_WRITES, s{50}u+\\x00+u+"
  })
  void damagesOnlyUnsyncedWritesAtAPowerCut(PowerCut cut, String content) throws IOException {
    assertThat(Shell.failure(program(root))).isEmpty();

    disk.unsyncedWrites().lose(cut, new Random(1));

    assertThat(Files.readString(root.resolve("file"))).matches(content);
  }

  private ProcessBuilder program(Path directory) {
    String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
    var builder = new ProcessBuilder(java, Program.class.getName(), directory.toString());
    builder.environment().putAll(environment);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("LC_ALL", "C.UTF-8");
    return builder.redirectErrorStream(true);
  }
}
