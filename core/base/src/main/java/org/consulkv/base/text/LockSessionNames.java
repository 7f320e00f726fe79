package org.consulkv.base.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names the sessions of `consul lock`. Everybody who may list sessions reads these names, so they
/// omit the arguments and variables of the job, which may be passwords.
public final class LockSessionNames {
  private static final Pattern PROGRAM = Pattern.compile("\\s*+([\\w./-]++)(\\s|$)");
  private static final Pattern WITH_COMMAND =
      Pattern.compile("(?s)Consul lock for '(.*)' at '(.*)");

  private LockSessionNames() {}

  /// @param command the command line of the job
  public static String of(String command, String prefix) {
    return start(command) + prefix + "'";
  }

  /// Shortens a name from Consul's own `consul lock`, which has the whole command line. Returns any
  /// other name unchanged.
  public static String withoutArguments(String name) {
    Matcher parts = WITH_COMMAND.matcher(name);
    return parts.matches() ? start(parts.group(1)) + parts.group(2) : name;
  }

  private static String start(String command) {
    Matcher program = PROGRAM.matcher(command);
    return program.lookingAt()
        ? "Consul lock for '" + program.group(1) + "' at '"
        : "Consul lock at '";
  }
}
