package org.consulkv.cli.flag;

import java.util.ArrayList;
import java.util.List;

/// Corrects a command line that has options after an argument, where they count as arguments.
public final class OptionOrder {
  private OptionOrder() {}

  /// Returns the words with all options first and without their secrets, or an empty list if the
  /// order is right. Only the command's own options move: `-5` is an argument, and so is everything
  /// after `--`.
  ///
  /// @param words what follows the name of the command
  /// @param ownArguments the number of arguments after which the words belong to another program
  public static List<String> corrected(FlagSet flags, List<String> words, int ownArguments) {
    List<String> options = new ArrayList<>();
    List<String> arguments = new ArrayList<>();
    boolean misplaced = false;
    int next = 0;
    while (next < words.size() && arguments.size() < ownArguments) {
      String word = words.get(next++);
      if (word.equals("--") && next < words.size()) {
        misplaced |= !arguments.isEmpty() && ownArguments == Integer.MAX_VALUE;
        options.add(word);
        break;
      }
      Flag flag = word.startsWith("-") ? flags.find(nameIn(word)) : null;
      if (flag == null) {
        arguments.add(word);
        continue;
      }
      misplaced |= !arguments.isEmpty();
      if (!flag.kind().isSwitch() && !word.contains("=")) {
        word = next < words.size() ? word + "=" + words.get(next++) : flag.label();
      }
      options.add(flag.label().endsWith("=SECRET") ? flag.label() : word);
    }
    if (!misplaced) {
      return List.of();
    }
    options.addAll(arguments);
    options.addAll(words.subList(next, words.size()));
    return List.copyOf(options);
  }

  private static String nameIn(String option) {
    int equals = option.indexOf('=');
    return option.substring(option.startsWith("--") ? 2 : 1, equals < 0 ? option.length() : equals);
  }
}
