package org.consulkv.cli.context;

import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;

/// A command that changes one context, whose name is its argument. It calls no agent.
abstract class ContextCommand extends Command {
  /// Makes the change, and prints its result.
  abstract void change(String name, Terminal terminal);

  @Override
  protected final int run(List<String> arguments, Terminal terminal) {
    if (arguments.isEmpty()) {
      return failWithHelp("Missing NAME argument", terminal);
    }
    refuseSecondArgument(arguments);
    try {
      change(arguments.getFirst(), terminal);
      return ExitCode.OK;
    } catch (ClientError e) {
      return terminal.fail("Error! Nothing was changed: " + e.text());
    }
  }
}
