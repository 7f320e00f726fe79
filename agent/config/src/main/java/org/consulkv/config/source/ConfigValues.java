package org.consulkv.config.source;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;
import org.consulkv.base.config.KeySpec.Kind;
import org.consulkv.base.text.GoDuration;
import org.consulkv.config.source.Settings.Setting;
import org.consulkv.ports.Invariant;
import org.jspecify.annotations.Nullable;

/// Typed access to the merged settings by path. A key that is not set has the default that
/// `keys.txt` declares for the agent's role.
///
/// Threading: confined to the thread that loads the configuration.
public final class ConfigValues {
  private final Map<String, KeySpec> keys;
  private final String prefix;
  private final Settings settings;
  private final boolean dev;
  private final boolean server;
  private final Set<String> requestedPaths = new HashSet<>();

  public ConfigValues(Settings settings, boolean dev) {
    keys = KeySchema.CONSUL.paths();
    prefix = "";
    this.settings = settings;
    this.dev = dev;
    // Read first, because the defaults of other keys depend on the role.
    server =
        find("server", Kind.BOOL) instanceof Boolean set
            ? set
            : Boolean.parseBoolean(spec("server").defaultValue(false, dev));
  }

  private ConfigValues(ConfigValues parent, String path, String name, Settings block) {
    keys = KeySchema.CONSUL.block(parent.spec(path).block());
    prefix = path + "." + name + ".";
    settings = block;
    dev = parent.dev;
    server = parent.server;
  }

  /// Returns the values of a client agent that sets no key.
  public static ConfigValues defaults() {
    return new ConfigValues(new Settings(), false);
  }

  public boolean dev() {
    return dev;
  }

  public boolean has(String path) {
    return find(path, spec(path).kind()) != null;
  }

  /// Returns the first of several keys for one setting that is set; the first if none is.
  public String firstSet(String... paths) {
    List<String> set = Stream.of(paths).filter(this::has).toList();
    return set.isEmpty() ? paths[0] : set.getFirst();
  }

  public String text(String path) {
    return (String) value(path, Kind.STRING);
  }

  /// For keys where the empty string selects the default.
  public String nonEmptyText(String path) {
    return optionalText(path).orElseGet(() -> (String) defaultValue(path));
  }

  /// Returns the text that is set, unless it is empty; never the default.
  public Optional<String> optionalText(String path) {
    return Optional.ofNullable((String) find(path, Kind.STRING)).filter(text -> !text.isEmpty());
  }

  public boolean flag(String path) {
    return (Boolean) value(path, Kind.BOOL);
  }

  public long whole(String path) {
    return (Long) value(path, Kind.INT);
  }

  public int integer(String path) {
    long value = whole(path);
    if (value != (int) value) {
      throw new ConfigException(path + " cannot be " + value + ". It is out of range");
    }
    return (int) value;
  }

  /// For keys where zero selects the default.
  public int nonZeroInteger(String path) {
    int value = integer(path);
    return value == 0 ? Math.toIntExact((Long) defaultValue(path)) : value;
  }

  public double number(String path) {
    return (Double) value(path, Kind.FLOAT);
  }

  public Duration duration(String path) {
    return (Duration) value(path, Kind.DURATION);
  }

  /// For keys where zero selects the default.
  public Duration nonZeroDuration(String path) {
    Duration value = duration(path);
    return value.isZero() ? (Duration) defaultValue(path) : value;
  }

  public List<String> texts(String path) {
    return ((List<?>) value(path, Kind.STRINGS)).stream().map(String::valueOf).toList();
  }

  public Map<String, String> map(String path) {
    Map<String, String> map = new HashMap<>();
    ((Map<?, ?>) value(path, Kind.MAP))
        .forEach((key, text) -> map.put((String) key, (String) text));
    return map;
  }

  /// Returns a value of any type; null if it is not set.
  public @Nullable Object any(String path) {
    return find(path, Kind.ANY);
  }

  /// Returns a list whose elements may have any type.
  public List<?> list(String path) {
    return (List<?>) value(path, Kind.LIST);
  }

  /// Returns the blocks of a list of blocks.
  public List<Settings> blocks(String path) {
    return ((List<?>) value(path, Kind.BLOCKS)).stream().map(Settings.class::cast).toList();
  }

  /// Returns blocks by their names. Paths in each of them are relative to it.
  public Map<String, ConfigValues> namedBlocks(String path) {
    Map<String, ConfigValues> blocks = new TreeMap<>();
    ((Map<?, ?>) value(path, Kind.NAMED_BLOCKS))
        .forEach((name, block) ->
            blocks.put(
                (String) name, new ConfigValues(this, path, (String) name, (Settings) block)));
    return blocks;
  }

  /// @throws ConfigException with the key, the rule and the place that sets the key, unless valid
  public void require(boolean valid, String path, String rule) {
    if (!valid) {
      Setting setting = settings.all().get(prefix + path);
      throw new ConfigException(
          prefix + path + " " + rule + (setting == null ? "" : " (" + setting.origin() + ")"));
    }
  }

  /// Returns the values of the keys that declare a name in `DebugConfig`, by that name.
  public Map<String, Object> debugValues() {
    Map<String, Object> shown = new TreeMap<>();
    keys.forEach((path, spec) -> {
      String name = spec.debugName();
      if (name != null) {
        Object value = value(path, spec.kind());
        shown.put(name, value instanceof Duration duration ? GoDuration.format(duration) : value);
      }
    });
    return shown;
  }

  /// Returns all paths that were read, including those without a value.
  public Set<String> requestedPaths() {
    return HashTables.copyOf(requestedPaths);
  }

  /// Returns the value of a key of any type, or its default.
  public Object value(String path) {
    return value(path, spec(path).kind());
  }

  private Object value(String path, Kind kind) {
    Object set = find(path, kind);
    return set == null ? defaultValue(path) : set;
  }

  private Object defaultValue(String path) {
    KeySpec spec = spec(path);
    String other = spec.inheritsFrom();
    if (other != null) {
      return value(other, spec.kind());
    }
    String text = spec.defaultValue(server, dev);
    return switch (spec.kind()) {
      case BOOL -> Boolean.parseBoolean(text);
      case INT -> text == null ? 0L : Long.parseLong(text);
      case FLOAT -> text == null ? 0.0 : Double.parseDouble(text);
      case STRING -> text == null ? "" : text;
      case DURATION -> text == null ? Duration.ZERO : GoDuration.parse(text);
      case STRINGS, INTS, LIST, BLOCKS -> List.of();
      case MAP, ANY, BLOCK, NAMED_BLOCKS -> Map.of();
    };
  }

  private @Nullable Object find(String path, Kind kind) {
    Kind declared = spec(path).kind();
    Invariant.check(declared == kind, "%s is a %s", path, declared);
    requestedPaths.add(path);
    Setting setting = settings.all().get(prefix + path);
    return setting == null ? null : setting.value();
  }

  private KeySpec spec(String path) {
    KeySpec spec = keys.get(path);
    Invariant.check(spec != null, "keys.txt has no key %s", path);
    return Objects.requireNonNull(spec);
  }
}
