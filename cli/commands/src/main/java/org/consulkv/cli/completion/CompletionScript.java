package org.consulkv.cli.completion;

import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;

/// `consul completion bash` and `zsh`.
public final class CompletionScript extends Command {
  private final Shell shell;

  public CompletionScript(Shell shell) {
    this.shell = shell;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul completion " + shell.program(),
        "Prints the completion script for " + shell.program(),
        """
        Once the shell has evaluated the script, the Tab key completes commands, options
        and keys, and file names elsewhere. It contacts the agent only to complete keys.
        To have it in every new shell, run "consul completion install".
        """,
        shell.activation());
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    terminal.printText(shell.script());
    return ExitCode.OK;
  }
}
