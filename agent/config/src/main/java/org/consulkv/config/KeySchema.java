package org.consulkv.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.base.text.Ascii;
import org.consulkv.config.KeySpec.Kind;
import org.consulkv.config.KeySpec.State;
import org.consulkv.ports.Invariant;
import org.jspecify.annotations.Nullable;

/// All configuration keys with their types, read from `keys.txt`. The indented lines of that file
/// describe the keys for the reference; only those about reloads are used here.
///
/// Threading: immutable, so thread-safe.
final class KeySchema {
  private static final List<String> RELOADABLE =
      List.of("    reload: yes", "    reload: next certificate");

  static final KeySchema CONSUL = load("keys.txt");

  private static final String ROOT = "root";

  private final Map<String, Map<String, KeySpec>> blocks;

  private KeySchema(Map<String, Map<String, KeySpec>> blocks) {
    this.blocks = blocks;
  }

  private static KeySchema load(String resource) {
    Map<String, Map<String, KeySpec>> blocks = new HashMap<>();
    Map<String, KeySpec> current = new HashMap<>();
    KeySpec spec = null;
    try (InputStream in = Objects.requireNonNull(KeySchema.class.getResourceAsStream(resource));
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("[")) {
          current = new HashMap<>();
          blocks.put(line.substring(1, line.length() - 1), current);
        } else if (!line.isEmpty() && !line.startsWith("#") && !line.startsWith(" ")) {
          spec = spec(line);
          current.put(spec.name(), spec);
        } else if (spec != null && RELOADABLE.contains(line)) {
          current.put(spec.name(), spec.asReloadable());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("reading " + resource, e);
    }
    return new KeySchema(blocks);
  }

  private static KeySpec spec(String line) {
    // Faster than a regular expression or a tokenizer, at every start.
    int nameEnd = line.indexOf(' ');
    int kindEnd = line.lastIndexOf(' ');
    Invariant.check(nameEnd < kindEnd, "not a key's line: %s", line);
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
    String[] state = line.substring(kindEnd + 1).split(":", 2);
    return new KeySpec(
        name,
        Kind.valueOf(Ascii.upper(kind)),
        block,
        State.valueOf(Ascii.upper(state[0])),
        state.length == 2 ? state[1] : null,
        false);
  }

  /// The top-level keys.
  Map<String, KeySpec> root() {
    return block(ROOT);
  }

  /// The keys within a block.
  Map<String, KeySpec> block(@Nullable String name) {
    return Objects.requireNonNull(blocks.get(name), "the table of keys lacks a block");
  }

  /// Returns the key at a path from the root, such as `ports.http`.
  KeySpec at(String path) {
    Map<String, KeySpec> keys = root();
    KeySpec spec = null;
    for (String name : path.split("\\.", -1)) {
      spec = keys.get(name);
      Invariant.check(spec != null, "the table of keys has no %s", path);
      keys = Objects.requireNonNull(spec).kind() == Kind.BLOCK ? block(spec.block()) : Map.of();
    }
    return Objects.requireNonNull(spec);
  }

  /// Returns all paths that can have a value. Blocks have none; a list of blocks counts as one
  /// value.
  SortedMap<String, KeySpec> paths() {
    SortedMap<String, KeySpec> all = new TreeMap<>();
    collect("", root(), all);
    return all;
  }

  private void collect(String prefix, Map<String, KeySpec> keys, SortedMap<String, KeySpec> all) {
    for (KeySpec spec : keys.values()) {
      if (spec.kind() == Kind.BLOCK) {
        collect(prefix + spec.name() + ".", block(spec.block()), all);
      } else {
        all.put(prefix + spec.name(), spec);
      }
    }
  }
}
