package org.consulkv.differential;

import java.util.Map;
import java.util.TreeMap;

/// The inputs of one start of the [Probe], except the agent's data. [#IMPORT] in any of them stands
/// for the library's prefix in `spring.config.import`.
///
/// @param arguments properties on the command line
/// @param files contents of files such as `application.yml`, by their name
record Launch(
    Map<String, String> arguments, Map<String, String> environment, Map<String, String> files) {
  static final String IMPORT = "<import>";

  /// The name of a file that overrides all others, also those of profiles.
  static final String OVERRIDING_FILE = "override/application.yml";

  Launch {
    arguments = new TreeMap<>(arguments);
    environment = new TreeMap<>(environment);
    files = new TreeMap<>(files);
  }

  static Launch of(Map<String, String> arguments) {
    return new Launch(arguments, Map.of(), Map.of());
  }

  Launch with(String property, String value) {
    Map<String, String> more = new TreeMap<>(arguments);
    more.put(property, value);
    return new Launch(more, environment, files);
  }

  @Override
  public String toString() {
    return describe("argument", arguments)
        + describe("variable", environment)
        + describe("file", files);
  }

  static String describe(String kind, Map<String, String> entries) {
    StringBuilder text = new StringBuilder();
    entries.forEach((name, value) ->
        text.append(kind + " " + name + " = " + value.replace("\n", "\n    | ") + "\n"));
    return text.toString();
  }
}
