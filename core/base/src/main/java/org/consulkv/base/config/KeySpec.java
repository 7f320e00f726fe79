package org.consulkv.base.config;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The declaration of one key in `keys.txt`, which also describes the syntax of the attributes.
///
/// @param block the name of the section with the block's own keys, for blocks and lists of blocks
/// @param replacement the path of the key that replaces a renamed key
/// @param description the indented lines, each after a line break. They are parsed only on request,
///   because a command needs few of them.
public record KeySpec(
    String name,
    Kind kind,
    @Nullable String block,
    State state,
    @Nullable String replacement,
    String description) {

  private static final List<String> LABELS = List.of("default", "reload", "flag", "debug");
  private static final String LINE_START = "\n    ";
  private static final String INHERITED = "as ";
  private static final String ON_SERVERS = "on servers ";
  private static final String WITH_DEV = "with -dev ";

  /// Returns the rest of the indented line with a label, such as `default`; null if there is none.
  public @Nullable String attribute(String label) {
    String prefix = LINE_START + label + ":";
    int start = description.indexOf(prefix);
    if (start < 0) {
      return null;
    }
    int end = description.indexOf('\n', start + 1);
    return description
        .substring(start + prefix.length(), end < 0 ? description.length() : end)
        .strip();
  }

  /// Returns the indented lines without a label, in Markdown.
  public List<String> meaning() {
    return description
        .lines()
        .skip(1)
        .map(String::strip)
        .filter(line -> LABELS.stream().noneMatch(label -> line.startsWith(label + ":")))
        .toList();
  }

  /// Returns the default for an agent's role as text, without quotes; null if the key declares no
  /// value of its own.
  public @Nullable String defaultValue(boolean server, boolean dev) {
    String[] variants = requireNonNullElse(attribute("default"), "unset").split(";", -1);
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
    String declared = requireNonNullElse(attribute("default"), "");
    return declared.startsWith(INHERITED) ? declared.substring(INHERITED.length()) : null;
  }

  /// Whether a reload takes a new value.
  public boolean isReloaded() {
    return attribute("reload") != null && !failsReload();
  }

  /// Whether this is a security setting that a reload can neither apply nor ignore.
  public boolean failsReload() {
    return "fails".equals(attribute("reload")) || isInitialSecret();
  }

  /// Whether the agent stores the key's secret at its start, so that the key may then be removed.
  public boolean isInitialSecret() {
    return "fails if new".equals(attribute("reload"));
  }

  /// Whether a new value has its full effect only after a restart.
  public boolean needsRestart() {
    String reload = requireNonNullElse(attribute("reload"), "no");
    return !List.of("yes", "next certificate").contains(reload);
  }

  /// Returns the key's name in `DebugConfig` of `/v1/agent/self`; null if it is not shown as it is.
  public @Nullable String debugName() {
    return attribute("debug");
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
