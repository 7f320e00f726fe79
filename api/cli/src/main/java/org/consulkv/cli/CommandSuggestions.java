package org.consulkv.cli;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.Choices;

/// Finds the command that an unknown word most likely means.
final class CommandSuggestions {
  /// Words that other tools use for the same action. Meaning counts before spelling: `set` is
  /// closest to `get`.
  private static final List<List<String>> SYNONYMS =
      List.of(
          List.of("put", "write", "update", "set", "set-config"),
          List.of("create", "register", "put", "write", "add", "new"),
          List.of("get", "read", "inspect", "get-config", "show", "cat", "describe"),
          List.of("delete", "deregister", "remove-peer", "remove", "rm", "del", "unset"),
          List.of("list", "ls", "list-peers", "keys", "tree"),
          List.of("rollback", "undo", "revert"),
          List.of("save", "export", "backup", "dump"));

  private CommandSuggestions() {}

  static Optional<String> nearest(String word, Collection<String> commands) {
    return SYNONYMS.stream()
        .filter(words -> words.contains(word))
        .flatMap(List::stream)
        .filter(commands::contains)
        .findFirst()
        .or(() -> Choices.nearest(word, commands));
  }
}
