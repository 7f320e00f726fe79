package org.consulkv.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.text.Choices;
import org.consulkv.net.Ascii;

/// Finds the commands that unknown words most likely mean, in any group.
///
/// The words may be in any order, and some may be missing: `get`, `token create` and `list
/// services` all lead to a command. Each word scores for the word of a command that it equals,
/// means or resembles, and the commands with the highest score win.
final class CommandSuggestions {
  private static final int MAX_WORDS = 3;
  private static final int MAX_SUGGESTIONS = 3;
  private static final int EQUAL = 6;
  private static final int SAME_MEANING = 4;
  private static final int SIMILAR = 3;

  /// Words that other tools use for the same thing. Meaning counts before spelling: `set` is
  /// closest to `get`.
  private static final List<String> SYNONYMS =
      List.of(
          "put write update set set-config",
          "create register put write add new generate allow deny",
          "get read inspect get-config show cat describe view info exists",
          "delete deregister remove-peer remove rm del unset unregister destroy revoke",
          "list ls list-peers peers tree all search find",
          "rollback undo revert",
          "history log versions",
          "save export backup dump create take",
          "restore import load",
          "kv key keys",
          "snapshot backup",
          "watch follow tail subscribe",
          "transfer-leader step-down stepdown",
          "nodes hosts",
          "datacenters dc dcs");

  /// Phrases whose words do not lead to their commands. The longest one that matches counts.
  private static final List<Map.Entry<String, String>> IDIOMS =
      List.of(
          Map.entry("status|cluster( .*)?|ping|endpoint .*", "doctor,members,health"),
          Map.entry("services? (list|ls)|(list|ls|get|show) services", "catalog services"),
          Map.entry(
              "services? (get|read|show|info|inspect|describe)|(get|show|describe) service"
                  + "|discover|dig|lookup|resolve",
              "catalog service"),
          Map.entry("services? (health|status|checks?)|checks?( .*)?", "health"),
          Map.entry("(list|ls|get|show) nodes|nodes?( .*)?", "catalog nodes,members"),
          Map.entry("(raft |operator )?(leader|peers|servers|status)", "operator raft list-peers"),
          Map.entry("start|server|serve|run|dev|up", "agent"),
          Map.entry("stop|shutdown|down|quit", "leave"),
          Map.entry("logs?", "monitor"),
          Map.entry("set", "kv put"),
          Map.entry("list", "kv ls,catalog services,members"),
          Map.entry("catalog (list|ls)", "catalog services,catalog nodes"),
          Map.entry("catalog (de)?register", "services register,services deregister"),
          Map.entry("backup", "snapshot save"),
          Map.entry("restore", "snapshot restore"),
          Map.entry("(services? )?(maintenance|drain|disable|enable)", "maint"),
          Map.entry("(kv )?(lock|unlock|acquire|elect)|sessions?( .*)?", "lock,kv locks"),
          Map.entry("(kv )?(cp|copy|duplicate)", "kv cp"),
          Map.entry("(kv )?(mv|move|rename)", "kv mv"),
          Map.entry("whoami", "acl token read"),
          Map.entry("config (validate|check|test)", "validate"));

  private CommandSuggestions() {}

  /// Says how to do what no command does; empty for other words.
  static Optional<String> recipe(List<String> arguments) {
    String line = String.join(" ", arguments);
    return line.matches("(?s)(kv )?(ttl|expire|lease)( .*)?")
        ? Optional.of(
            "To set a TTL: consul kv put -ttl=60s KEY VALUE, or consul kv renew -ttl=60s KEY. To"
                + " read it: consul kv get -ttl KEY.")
        : Optional.empty();
  }

  /// Returns the names of the best commands or groups; empty if nothing is similar.
  ///
  /// @param arguments the command line
  /// @param known the number of its words that name a group
  static List<String> of(List<String> arguments, int known, Collection<String> commands) {
    List<String> words =
        arguments.stream()
            .takeWhile(word -> !word.startsWith("-"))
            .limit(Math.max(MAX_WORDS, known + 1))
            .map(Ascii::lower)
            .toList();
    if (recipe(arguments).isPresent()) {
      return List.of();
    }
    for (int length = words.size(); length > known; length--) {
      for (Map.Entry<String, String> idiom : IDIOMS) {
        if (String.join(" ", words.subList(0, length)).matches(idiom.getKey())) {
          return List.of(idiom.getValue().split(",", -1));
        }
      }
    }
    int best = 0;
    List<String> found = new ArrayList<>();
    for (String command : commands) {
      int score = score(words, known, List.of(command.split(" ", -1)));
      if (command.split(" ", -1).length <= known) {
        continue;
      }
      if (score > best) {
        best = score;
        found.clear();
      }
      if (score == best && score > 0) {
        found.add(command);
      }
    }
    return found.size() > MAX_SUGGESTIONS ? List.of() : found;
  }

  /// The first unknown word must match, and so must the last word of the command. Keys are the most
  /// common subject, so they win a tie.
  private static int score(List<String> words, int known, List<String> command) {
    List<String> unmatched = new ArrayList<>(command);
    int total = 0;
    for (int i = 0; i < words.size() && !unmatched.isEmpty(); i++) {
      String word = words.get(i);
      String match = Collections.max(unmatched, Comparator.comparingInt(it -> score(word, it)));
      int score = score(word, match);
      if (score > 0) {
        total += 2 * score;
        unmatched.remove(match);
      } else if (i <= known) {
        return 0;
      }
    }
    return unmatched.contains(command.getLast())
        ? 0
        : total - unmatched.size() + (command.getFirst().equals("kv") && known == 0 ? 1 : 0);
  }

  private static int score(String word, String other) {
    if (word.equals(other)) {
      return EQUAL;
    }
    for (String line : SYNONYMS) {
      if (List.of(line.split(" ", -1)).containsAll(List.of(word, other))) {
        return SAME_MEANING;
      }
    }
    if (word.length() < 3) {
      return 0;
    }
    boolean isPlural = word.replace("ies", "y").equals(other) || other.equals(word + "s");
    boolean isAbbreviation = other.startsWith(word);
    return isPlural || isAbbreviation || Choices.nearest(word, List.of(other)).isPresent()
        ? SIMILAR
        : 0;
  }
}
