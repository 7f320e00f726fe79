package org.consulkv.server.engine.permission;

import java.util.Optional;
import org.consulkv.net.Ascii;

/// The level of access that a rule grants, from least to most: each level includes those before it.
public enum Access {
  /// Nothing. Asking for it is never allowed.
  DENY,
  READ,
  /// Reading all keys under a prefix at once, where `acl.enable_key_list_policy` asks for it.
  LIST,
  WRITE;

  /// The level with this name in the language of rules.
  public static Optional<Access> parse(String word) {
    return switch (word) {
      case "deny" -> Optional.of(DENY);
      case "read" -> Optional.of(READ);
      case "list" -> Optional.of(LIST);
      case "write" -> Optional.of(WRITE);
      default -> Optional.empty();
    };
  }

  /// Its name in the language of rules.
  public String word() {
    return Ascii.lower(name());
  }

  boolean includes(Access asked) {
    return asked != DENY && compareTo(asked) >= 0;
  }

  /// Combines the rules of two policies for the same name: a denial wins, otherwise the higher
  /// level.
  static Access merge(Access a, Access b) {
    if (a == DENY || b == DENY) {
      return DENY;
    }
    return a.compareTo(b) >= 0 ? a : b;
  }
}
