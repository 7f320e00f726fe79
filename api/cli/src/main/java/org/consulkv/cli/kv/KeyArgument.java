package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.command.CommandError;

/// Reads the argument with a key or prefix.
final class KeyArgument {
  private KeyArgument() {}

  /// @return empty if it is missing; without a leading slash, because no key starts with one
  /// @throws CommandError if there are too many arguments
  static String of(List<String> arguments) {
    if (arguments.size() > 1) {
      throw new CommandError("Too many arguments (expected 1, got " + arguments.size() + ")");
    }
    String key = arguments.isEmpty() ? "" : arguments.getFirst();
    return key.startsWith("/") ? key.substring(1) : key;
  }

  /// Like [#of], but a missing argument is an error unless it is optional.
  static String required(List<String> arguments, boolean optional) {
    String key = of(arguments);
    if (key.isEmpty() && !optional) {
      throw new CommandError("Error! Missing KEY argument");
    }
    return key;
  }
}
