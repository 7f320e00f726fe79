package org.consulkv.config;

import org.jspecify.annotations.Nullable;

/// One line of `keys.txt`.
///
/// @param block the name of the section with the block's own keys, for blocks and lists of blocks
/// @param replacement the path of the key that replaces a renamed key
/// @param reloadable whether a new value has its full effect without a restart
record KeySpec(
    String name,
    Kind kind,
    @Nullable String block,
    State state,
    @Nullable String replacement,
    boolean reloadable) {

  KeySpec asReloadable() {
    return new KeySpec(name, kind, block, state, replacement, true);
  }

  /// The type of a key's value; `keys.txt` describes each one.
  enum Kind {
    BOOL,
    INT,
    FLOAT,
    STRING,
    DURATION,
    STRINGS,
    MAP,
    ANY,
    LIST,
    BLOCK,
    BLOCKS,
    NAMED_BLOCKS
  }

  /// What a key does in this version; `keys.txt` describes each state.
  enum State {
    ACTIVE,
    INACTIVE,
    IGNORED,
    REFUSED,
    RENAMED,
    REMOVED
  }
}
