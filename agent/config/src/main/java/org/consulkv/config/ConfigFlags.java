package org.consulkv.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.config.AgentFlag;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;
import org.consulkv.base.config.KeySpec.Kind;
import org.consulkv.base.text.GoDuration;
import org.consulkv.config.ConfigInput.FlagValue;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.Settings;
import org.consulkv.config.source.Settings.Setting;
import org.consulkv.net.Ascii;

/// Converts the flags of `consul agent` to sources and settings of the configuration.
public final class ConfigFlags {
  private ConfigFlags() {}

  /// Separates flags that name files or formats from flags that set a key.
  public static ConfigInput input(List<FlagValue> flags) {
    boolean dev = false;
    List<Path> files = new ArrayList<>();
    List<String> fragments = new ArrayList<>();
    Optional<String> format = Optional.empty();
    List<FlagValue> keyed = new ArrayList<>();
    for (FlagValue flag : flags) {
      switch (flag.name()) {
        case "dev" -> dev = bool(flag);
        case "config-file", "config-dir" -> files.add(Path.of(flag.value()));
        case "config-format" -> format = Optional.of(flag.value());
        case "hcl" -> fragments.add(flag.value());
        default -> keyed.add(flag);
      }
    }
    return new ConfigInput(dev, files, format, fragments, keyed);
  }

  /// Converts flags to settings.
  static Settings settings(KeySchema schema, List<FlagValue> flags) {
    Settings settings = new Settings();
    for (FlagValue flag : flags) {
      AgentFlag declared = schema.flags().get(flag.name());
      String path = declared == null ? null : declared.path();
      if (path == null) {
        throw new ConfigException("flag provided but not defined: -" + flag.name());
      }
      KeySpec spec = schema.at(path);
      settings.add(path, new Setting(spec, value(flag, spec.kind()), "-" + flag.name()));
    }
    return settings;
  }

  private static Object value(FlagValue flag, Kind kind) {
    String text = flag.value();
    return switch (kind) {
      case BOOL -> bool(flag);
      case INT -> whole(flag);
      case DURATION -> duration(flag);
      case STRINGS -> List.of(text);
      case MAP -> pair(flag);
      default -> text;
    };
  }

  /// @throws ConfigException if the value is not a boolean
  public static boolean bool(FlagValue flag) {
    return switch (Ascii.lower(flag.value())) {
      case "true", "1", "t" -> true;
      case "false", "0", "f" -> false;
      default -> throw invalid(flag, "parse error");
    };
  }

  private static Long whole(FlagValue flag) {
    try {
      return Long.decode(flag.value());
    } catch (NumberFormatException e) {
      throw invalid(flag, "parse error");
    }
  }

  private static Object duration(FlagValue flag) {
    try {
      return GoDuration.parse(flag.value());
    } catch (IllegalArgumentException e) {
      throw invalid(flag, String.valueOf(e.getMessage()));
    }
  }

  private static Map<String, String> pair(FlagValue flag) {
    int colon = flag.value().indexOf(':');
    return colon < 0
        ? Map.of(flag.value(), "")
        : Map.of(flag.value().substring(0, colon), flag.value().substring(colon + 1));
  }

  private static ConfigException invalid(FlagValue flag, String reason) {
    return new ConfigException(
        "invalid value \"" + flag.value() + "\" for flag -" + flag.name() + ": " + reason);
  }
}
