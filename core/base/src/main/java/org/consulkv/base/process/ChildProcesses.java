package org.consulkv.base.process;

import java.util.List;
import java.util.Map;

/// Prepares the start of a program with the user's environment. The launcher replaces `LC_ALL`,
/// because Java decodes arguments by the locale, and keeps the user's value in `CONSUL_LC_ALL`.
public final class ChildProcesses {
  private ChildProcesses() {}

  public static ProcessBuilder builder(List<String> command) {
    return withUsersLocale(new ProcessBuilder(command));
  }

  /// @param environment replaces the environment of this process
  public static ProcessBuilder builder(List<String> command, Map<String, String> environment) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().putAll(environment);
    return withUsersLocale(builder);
  }

  private static ProcessBuilder withUsersLocale(ProcessBuilder builder) {
    Map<String, String> environment = builder.environment();
    String locale = environment.remove("CONSUL_LC_ALL");
    if (locale != null) {
      environment.compute("LC_ALL", (_, _) -> locale.isEmpty() ? null : locale);
    }
    return builder;
  }
}
