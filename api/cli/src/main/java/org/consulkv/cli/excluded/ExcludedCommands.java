package org.consulkv.cli.excluded;

import static org.consulkv.cli.command.RequestScope.DATACENTER;

import org.consulkv.cli.command.Command;
import org.jspecify.annotations.Nullable;

/// All commands that the help lists as not available, by name.
public final class ExcludedCommands {
  private ExcludedCommands() {}

  public static @Nullable Command find(String name) {
    return name.equals("exec") ? exec() : ProxyCommands.find(name);
  }

  private static ExcludedCommand exec() {
    return new ExcludedCommand(
            "exec",
            "[options] PROGRAM [ARGUMENT...]",
            "Runs a program on many nodes",
            "-service=web uptime",
            DATACENTER)
        .flag("node=REGEXP", "Only on nodes whose name matches")
        .flag("prefix=PREFIX", "Keys under which the job and its output are exchanged")
        .flag("service=REGEXP", "Only on nodes that have a matching service")
        .flag("shell", "Runs PROGRAM through a shell")
        .flag("tag=REGEXP", "With -service, only if that service has a matching tag")
        .flag("verbose", "Reports each step")
        .flag("wait=DURATION", "Time to wait for further results")
        .flag("wait-repl=DURATION", "Time for the job to reach all servers")
        .requires((command, arguments) ->
            arguments.isEmpty() ? "Must specify a command to execute\n\n" + command.help() : "");
  }
}
