package org.consulkv.state.codec;

import org.jspecify.annotations.Nullable;

/// Lets rows share the texts that many of them repeat: names of nodes and services, tags, keys of
/// metadata, the status of checks. It remembers one recent short text for each slot of a hash
/// table, so it keeps less than 1.5 MB in memory, and colliding texts only go unshared.
///
/// Threading: confined to one thread.
public final class TextPool {
  private static final int SLOTS = 8192;
  private static final int MAX_CHARS = 64;

  private final @Nullable String[] recent = new String[SLOTS];

  /// Returns an equal text: an earlier one if it is remembered.
  String share(String text) {
    if (text.isEmpty()) {
      return "";
    }
    if (text.length() > MAX_CHARS) {
      return text;
    }
    int slot = text.hashCode() & (SLOTS - 1);
    String known = recent[slot];
    if (known != null && known.equals(text)) {
      return known;
    }
    recent[slot] = text;
    return text;
  }
}
