package org.consulkv.config;

import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.consulkv.base.file.FileModes;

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

  static AuditConfig of(ConfigValues values) {
    List<Sink> sinks = new ArrayList<>();
    values
        .namedBlocks("audit.sink")
        .forEach((name, block) -> sinks.add(new SinkReader(name, block).read()));
    return new AuditConfig(
        values.flag("audit.enabled", false), values.flag("audit.include_reads", false), sinks);
  }

  private record SinkReader(String name, Settings block) {
    Sink read() {
      require(text("type", "file").equals("file"), "type", "must be file");
      require(text("format", "json").equals("json"), "format", "must be json");
      String path = text("path", "");
      require(!path.isEmpty(), "path", "is required");
      String guarantee = text("delivery_guarantee", "best-effort");
      require(
          guarantee.matches("best-effort|enforced"),
          "delivery_guarantee",
          "must be best-effort or enforced");
      long bytes = value("rotate_bytes", Long.class, 0L);
      require(bytes >= 0, "rotate_bytes", "cannot be negative");
      Duration duration = value("rotate_duration", Duration.class, Duration.ofHours(24));
      require(!duration.isNegative(), "rotate_duration", "cannot be negative");
      long files = value("rotate_max_files", Long.class, 0L);
      require(files >= 0 && files <= Integer.MAX_VALUE, "rotate_max_files", "is out of range");
      return new Sink(
          name, path, mode(), guarantee.equals("enforced"), bytes, duration, (int) files);
    }

    private Set<PosixFilePermission> mode() {
      String octal = text("mode", "0600");
      require(octal.matches("0?[0-7]{3}"), "mode", "must be an octal file mode such as 0600");
      return FileModes.permissions(Integer.parseInt(octal, 8));
    }

    private String text(String key, String defaultValue) {
      return value(key, String.class, defaultValue);
    }

    private <T> T value(String key, Class<T> type, T defaultValue) {
      Settings.Setting setting = block.all().get(pathOf(key));
      return setting == null ? defaultValue : type.cast(setting.value());
    }

    private void require(boolean valid, String key, String rule) {
      if (!valid) {
        Settings.Setting setting = block.all().get(pathOf(key));
        throw new ConfigException(
            pathOf(key) + " " + rule + (setting == null ? "" : " (" + setting.origin() + ")"));
      }
    }

    private String pathOf(String key) {
      return "audit.sink." + name + "." + key;
    }
  }
}
