package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A control group of Linux whose processes share a quota of CPU time. It needs root.
///
/// Threading: confined to one thread.
final class CpuQuota implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final int PERIOD_MICROS = 100_000;

  private final Path group;
  private final boolean unified;

  private CpuQuota(Path group, boolean unified) {
    this.group = group;
    this.unified = unified;
  }

  static CpuQuota create() throws IOException {
    boolean unified = Files.exists(ROOT.resolve("cgroup.controllers"));
    Path parent = unified ? ROOT : ROOT.resolve("cpu");
    if (!Files.isWritable(parent)) {
      throw new IOException("cannot create a control group in " + parent + "; run this as root");
    }
    return new CpuQuota(Files.createTempDirectory(parent, "consul-benchmark"), unified);
  }

  void add(long pid) throws IOException {
    Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
  }

  /// @param percent of one core, for all processes together; at least 1
  void limit(int percent) throws IOException {
    int micros = PERIOD_MICROS / 100 * percent;
    if (unified) {
      Files.writeString(group.resolve("cpu.max"), micros + " " + PERIOD_MICROS);
    } else {
      Files.writeString(group.resolve("cpu.cfs_period_us"), Integer.toString(PERIOD_MICROS));
      Files.writeString(group.resolve("cpu.cfs_quota_us"), Integer.toString(micros));
    }
  }

  /// Removes the group. Its processes must have ended.
  @Override
  public void close() throws IOException {
    Files.delete(group);
  }
}
