package org.consulkv.cli.kv;

import java.util.List;

/// The optional argument with a key or prefix.
///
/// @param text without a leading slash, because no key starts with one
/// @param error the error if there are too many arguments; otherwise empty
record KeyArgument(String text, String error) {
  static KeyArgument of(List<String> arguments) {
    if (arguments.size() > 1) {
      return new KeyArgument("", "Too many arguments (expected 1, got " + arguments.size() + ")");
    }
    String key = arguments.isEmpty() ? "" : arguments.getFirst();
    return new KeyArgument(key.startsWith("/") ? key.substring(1) : key, "");
  }

  /// Like [#of], but a missing argument is an error unless it is optional.
  static KeyArgument required(List<String> arguments, boolean optional) {
    KeyArgument argument = of(arguments);
    return argument.text.isEmpty() && argument.error.isEmpty() && !optional
        ? new KeyArgument("", "Error! Missing KEY argument")
        : argument;
  }
}
