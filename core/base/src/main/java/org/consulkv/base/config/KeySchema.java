package org.consulkv.base.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.security.CodeSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.ZipFile;
import org.consulkv.base.config.KeySpec.Kind;
import org.consulkv.base.config.KeySpec.State;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// All configuration keys and all flags of `consul agent`, read from `keys.txt`.
///
/// Threading: thread-safe. A race can parse the flags twice.
public final class KeySchema {
  public static final KeySchema CONSUL = load("org/consulkv/base/config/keys.txt");

  private static final String ROOT = "root";
  private static final String FLAGS = "flags";

  private final Map<String, Map<String, KeySpec>> blocks;
  private final SortedMap<String, KeySpec> paths = new TreeMap<>();

  /// Parsed at the first use, because commands that read a file do not need them.
  private volatile @Nullable Map<String, AgentFlag> flags;

  private KeySchema(Map<String, Map<String, KeySpec>> blocks) {
    this.blocks = blocks;
    collect("", root());
  }

  private static KeySchema load(String resource) {
    String text;
    try {
      text = new String(read(resource), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("reading " + resource, e);
    }
    Map<String, Map<String, KeySpec>> blocks = new HashMap<>();
    Map<String, KeySpec> current = new LinkedHashMap<>();
    int end = -1;
    while (end + 1 < text.length()) {
      int start = end + 1;
      end = lineEnd(text, start);
      String line = text.substring(start, end);
      if (line.startsWith("[")) {
        current = new LinkedHashMap<>();
        blocks.put(line.substring(1, line.length() - 1), Collections.unmodifiableMap(current));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        int descriptionStart = end;
        while (text.startsWith(" ", end + 1)) {
          end = lineEnd(text, end + 1);
        }
        KeySpec spec = spec(line, text.substring(descriptionStart, end));
        require(current.put(spec.name(), spec) == null, "duplicate key", line);
      }
    }
    return new KeySchema(blocks);
  }

  /// A class loader would first open all jars before this one, which delays a command by a third.
  private static byte[] read(String resource) throws IOException {
    CodeSource source = KeySchema.class.getProtectionDomain().getCodeSource();
    URL location = source == null ? null : source.getLocation();
    // A location with escaped characters, or inside another jar, is no file by this name.
    if (location != null && new File(location.getPath()).isFile()) {
      try (var jar = new ZipFile(location.getPath())) {
        return jar.getInputStream(Objects.requireNonNull(jar.getEntry(resource))).readAllBytes();
      }
    }
    try (InputStream in = KeySchema.class.getModule().getResourceAsStream(resource)) {
      return Objects.requireNonNull(in).readAllBytes();
    }
  }

  private static int lineEnd(String text, int from) {
    int end = text.indexOf('\n', from);
    return end < 0 ? text.length() : end;
  }

  private static KeySpec spec(String line, String description) {
    // Faster than a regular expression or a tokenizer, at every start.
    int nameEnd = line.indexOf(' ');
    int kindEnd = line.lastIndexOf(' ');
    require(nameEnd < kindEnd, "malformed key", line);
    String name = line.substring(0, nameEnd);
    String kind = line.substring(nameEnd, kindEnd).trim();
    String block = null;
    if (kind.endsWith("}")) {
      block = kind.substring(1, kind.length() - 1);
      kind = "block";
    } else if (kind.endsWith("}]")) {
      block = kind.substring(2, kind.length() - 2);
      kind = "blocks";
    } else if (kind.endsWith(">")) {
      block = kind.substring(1, kind.length() - 1);
      kind = "named_blocks";
    }
    int colon = line.indexOf(':', kindEnd);
    String state = line.substring(kindEnd + 1, colon < 0 ? line.length() : colon);
    return new KeySpec(
        name,
        Kind.valueOf(Ascii.upper(kind)),
        block,
        State.valueOf(Ascii.upper(state)),
        colon < 0 ? null : line.substring(colon + 1),
        description);
  }

  private void collect(String prefix, Map<String, KeySpec> keys) {
    for (KeySpec spec : keys.values()) {
      String path = prefix + spec.name();
      if (spec.kind() == Kind.BLOCK) {
        collect(path + ".", block(spec.block()));
      } else {
        paths.put(path, spec);
      }
    }
  }

  private static void addFlag(Map<String, AgentFlag> flags, @Nullable String path, KeySpec spec) {
    String line = spec.attribute("flag");
    if (line != null) {
      AgentFlag flag = AgentFlag.parse(line, path, spec);
      require(flags.put(flag.name(), flag) == null, "duplicate flag", line);
    }
  }

  private static void require(boolean valid, String problem, String line) {
    if (!valid) {
      throw new IllegalArgumentException(problem + " in keys.txt: " + line);
    }
  }

  /// The top-level keys.
  public Map<String, KeySpec> root() {
    return block(ROOT);
  }

  /// The keys within a block, in the order of the file.
  public Map<String, KeySpec> block(@Nullable String name) {
    return Objects.requireNonNull(blocks.get(name), "keys.txt lacks a block");
  }

  /// Returns the key at one of the [#paths], such as `ports.http`.
  public KeySpec at(String path) {
    KeySpec spec = paths.get(path);
    require(spec != null, "no such key", path);
    return Objects.requireNonNull(spec);
  }

  /// Returns all paths that can have a value. Blocks have none; a list of blocks counts as one
  /// value.
  public SortedMap<String, KeySpec> paths() {
    return Collections.unmodifiableSortedMap(paths);
  }

  /// Returns the flags of `consul agent` by name.
  public Map<String, AgentFlag> flags() {
    Map<String, AgentFlag> known = flags;
    if (known == null) {
      Map<String, AgentFlag> found = new HashMap<>();
      paths.forEach((path, spec) -> addFlag(found, path, spec));
      block(FLAGS).values().forEach(spec -> addFlag(found, null, spec));
      known = Collections.unmodifiableMap(found);
      flags = known;
    }
    return known;
  }
}
