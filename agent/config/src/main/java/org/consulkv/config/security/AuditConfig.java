package org.consulkv.config.security;

import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.consulkv.base.file.FileModes;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// `audit`.
///
/// @param includeReads whether permitted reads are recorded too
public record AuditConfig(boolean enabled, boolean includeReads, List<Sink> sinks) {
  public AuditConfig {
    sinks = List.copyOf(sinks);
    if (enabled && sinks.isEmpty()) {
      throw new ConfigException("audit.enabled requires an audit.sink");
    }
    if (sinks.stream().map(Sink::path).distinct().count() < sinks.size()) {
      throw new ConfigException("each audit.sink requires a path of its own");
    }
  }

  /// A series of files that receives all events.
  ///
  /// @param enforced whether requests are refused while they cannot be recorded
  /// @param rotateBytes size at which a new file is started; 0 for no limit
  /// @param rotateMaxFiles how many old files to keep; 0 for all
  public record Sink(
      String name,
      String path,
      Set<PosixFilePermission> mode,
      boolean enforced,
      long rotateBytes,
      Duration rotateDuration,
      int rotateMaxFiles) {
    public Sink {
      mode = Set.copyOf(mode);
    }
  }

  public static AuditConfig of(ConfigValues values) {
    List<Sink> sinks = new ArrayList<>();
    values.namedBlocks("audit.sink").forEach((name, block) -> sinks.add(sink(name, block)));
    return new AuditConfig(values.flag("audit.enabled"), values.flag("audit.include_reads"), sinks);
  }

  private static Sink sink(String name, ConfigValues block) {
    block.require(block.text("type").equals("file"), "type", "must be file");
    block.require(block.text("format").equals("json"), "format", "must be json");
    String path = block.text("path");
    block.require(!path.isEmpty(), "path", "is required");
    String guarantee = block.text("delivery_guarantee");
    block.require(
        guarantee.matches("best-effort|enforced"),
        "delivery_guarantee",
        "must be best-effort or enforced");
    long bytes = block.whole("rotate_bytes");
    block.require(bytes >= 0, "rotate_bytes", "cannot be negative");
    Duration duration = block.duration("rotate_duration");
    block.require(!duration.isNegative(), "rotate_duration", "cannot be negative");
    long files = block.whole("rotate_max_files");
    block.require(files >= 0 && files <= Integer.MAX_VALUE, "rotate_max_files", "is out of range");
    String octal = block.text("mode");
    block.require(octal.matches("0?[0-7]{3}"), "mode", "must be an octal file mode such as 0600");
    Set<PosixFilePermission> mode = FileModes.permissions(Integer.parseInt(octal, 8));
    return new Sink(name, path, mode, guarantee.equals("enforced"), bytes, duration, (int) files);
  }
}
