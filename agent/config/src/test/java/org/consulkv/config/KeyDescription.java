package org.consulkv.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.consulkv.config.KeySpec.Kind;
import org.consulkv.config.KeySpec.State;
import org.jspecify.annotations.Nullable;

/// A key at one path, with what the indented lines of `keys.txt` say about it.
///
/// @param lines the indented lines, without their indentation
/// @param parent the block or list of blocks that contains the key; null at the top level
record KeyDescription(
    String path, KeySpec spec, List<String> lines, @Nullable KeyDescription parent) {
  private static final String DEFAULT = "default: ";
  private static final String RELOAD = "reload: ";

  /// Returns all keys in the order of `keys.txt`, each block followed by its keys. The keys of a
  /// list of blocks appear once, under the first list that has them.
  static List<KeyDescription> all() {
    List<KeyDescription> all = new ArrayList<>();
    collect(readSections(), "root", null, all);
    return all;
  }

  private static void collect(
      Map<String, List<List<String>>> sections,
      String section,
      @Nullable KeyDescription parent,
      List<KeyDescription> all) {
    for (List<String> lines : Objects.requireNonNull(sections.get(section))) {
      String name = lines.getFirst().split(" ", 2)[0];
      KeySpec spec = Objects.requireNonNull(KeySchema.CONSUL.block(section).get(name));
      String path = parent == null ? name : parent.path + "." + name;
      var key = new KeyDescription(path, spec, lines.subList(1, lines.size()), parent);
      all.add(key);
      if (spec.block() != null && key.owner(all).equals(key)) {
        collect(sections, spec.block(), key, all);
      }
    }
  }

  /// Returns the lines of each key by section.
  private static Map<String, List<List<String>>> readSections() {
    Map<String, List<List<String>>> sections = new HashMap<>();
    List<List<String>> keys = new ArrayList<>();
    try (InputStream in = Objects.requireNonNull(KeySchema.class.getResourceAsStream("keys.txt"))) {
      for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        if (line.startsWith("[")) {
          keys = new ArrayList<>();
          sections.put(line.substring(1, line.length() - 1), keys);
        } else if (line.startsWith(" ")) {
          keys.getLast().add(line.strip());
        } else if (!line.isEmpty() && !line.startsWith("#")) {
          keys.add(new ArrayList<>(List.of(line)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sections;
  }

  /// Returns the block under whose path the keys of this block are described.
  KeyDescription owner(List<KeyDescription> all) {
    return spec.kind() == Kind.BLOCK
        ? this
        : all.stream()
            .filter(key -> Objects.equals(key.spec.block(), spec.block()))
            .findFirst()
            .orElseThrow();
  }

  /// Returns the innermost list of blocks that contains the key; null if there is none.
  @Nullable KeyDescription list() {
    return parent == null || parent.spec.kind() != Kind.BLOCK ? parent : parent.list();
  }

  /// The key's own state, unless the block that contains it has no effect.
  State state() {
    return parent == null || parent.state() == State.ACTIVE ? spec.state() : parent.state();
  }

  String meaning() {
    return lines.stream()
        .filter(line -> !line.startsWith(DEFAULT) && !line.startsWith(RELOAD))
        .collect(Collectors.joining(" "));
  }

  String defaultValue() {
    return field(DEFAULT, emptyValue());
  }

  /// `no`, `yes`, or a restriction.
  String reload() {
    KeyDescription list = list();
    return list == null ? field(RELOAD, "no") : list.reload();
  }

  /// The value in HCL that a key of this type has if no default is declared.
  String emptyValue() {
    return switch (spec.kind()) {
      case BOOL -> "false";
      case INT, FLOAT -> "0";
      case STRING -> "\"\"";
      case DURATION -> "\"0s\"";
      case STRINGS, LIST, BLOCKS -> "[]";
      case MAP, ANY, BLOCK, NAMED_BLOCKS -> "{}";
    };
  }

  private String field(String label, String absent) {
    return lines.stream()
        .filter(line -> line.startsWith(label))
        .map(line -> line.substring(label.length()))
        .findFirst()
        .orElse(absent);
  }

  @Override
  public String toString() {
    return path;
  }
}
