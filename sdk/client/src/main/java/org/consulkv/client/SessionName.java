package org.consulkv.client;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.net.MachineName;

/// Names sessions after the program and its host, so that an operator can find a holder. Everybody
/// who may list sessions reads these names, so they omit the arguments, which may be passwords.
final class SessionName {
  private static final Pattern MAIN =
      Pattern.compile("^(?:\\S*[/\\\\])?([\\w.$-]{1,100})(?:\\s|$)");

  static final String OF_PROCESS =
      of(System.getProperty("sun.java.command", ""), MachineName.VALUE);

  private SessionName() {}

  /// @param command the main class or the jar, and the arguments
  static String of(String command, String host) {
    Matcher main = MAIN.matcher(command);
    return (main.find() ? main.group(1) : "java") + " on " + host;
  }
}
