package org.consulkv.base.config;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The declaration of one key in `keys.txt`, which also describes the syntax of the attributes.
///
/// @param block the name of the section with the block's own keys, for blocks and lists of blocks
/// @param replacement the path of the key that replaces a renamed key
/// @param attributes the indented lines with a label, such as `default`, by that label
/// @param meaning the other indented lines, in Markdown
public record KeySpec(
    String name,
    Kind kind,
    @Nullable String block,
    State state,
    @Nullable String replacement,
    Map<String, String> attributes,
    List<String> meaning) {

  static final List<String> LABELS = List.of("default", "reload", "flag", "debug");

  private static final String INHERITED = "as ";
  private static final String ON_SERVERS = "on servers ";
  private static final String WITH_DEV = "with -dev ";

  public KeySpec {
    attributes = Map.copyOf(attributes);
    meaning = List.copyOf(meaning);
  }

  /// Returns the default for an agent's role as text, without quotes; null if the key declares no
  /// value of its own.
  public @Nullable String defaultValue(boolean server, boolean dev) {
    String[] variants = attributes.getOrDefault("default", "unset").split(";", -1);
    String value = variants[0];
    for (int i = 1; i < variants.length; i++) {
      String variant = variants[i].strip();
      if (server && variant.startsWith(ON_SERVERS)) {
        value = variant.substring(ON_SERVERS.length());
      } else if (dev && variant.startsWith(WITH_DEV)) {
        value = variant.substring(WITH_DEV.length());
      }
    }
    return literal(value);
  }

  private static @Nullable String literal(String value) {
    if (value.startsWith("\"")) {
      return value.substring(1, value.indexOf('"', 1));
    }
    String word = value.split(" ", 2)[0];
    return List.of("as", "unset", "required").contains(word) ? null : word;
  }

  /// Returns the path of the key whose value is the default of this one; null for none.
  public @Nullable String inheritsFrom() {
    String declared = attributes.getOrDefault("default", "");
    return declared.startsWith(INHERITED) ? declared.substring(INHERITED.length()) : null;
  }

  /// Whether a reload takes a new value.
  public boolean isReloaded() {
    return attributes.containsKey("reload");
  }

  /// Whether a new value has its full effect only after a restart.
  public boolean needsRestart() {
    return !List.of("yes", "next certificate").contains(attributes.getOrDefault("reload", "no"));
  }

  /// Returns the key's name in `DebugConfig` of `/v1/agent/self`; null if it is not shown as it is.
  public @Nullable String debugName() {
    return attributes.get("debug");
  }

  /// The type of a key's value; `keys.txt` describes each one.
  public enum Kind {
    BOOL,
    INT,
    FLOAT,
    STRING,
    DURATION,
    STRINGS,
    INTS,
    MAP,
    ANY,
    LIST,
    BLOCK,
    BLOCKS,
    NAMED_BLOCKS
  }

  /// The support for a key in this version; `keys.txt` describes each state.
  public enum State {
    ACTIVE,
    INACTIVE,
    IGNORED,
    REFUSED,
    RENAMED,
    REMOVED
  }
}
