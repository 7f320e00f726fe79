package org.consulkv.cli.secure;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.Terminal;

/// `consul secure init`.
public final class SecureInit extends Command {
  private final AgentRuntime agent;

  public SecureInit(AgentRuntime agent) {
    this.agent = agent;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul secure init DIRECTORY",
        "Creates the secrets of a new cluster",
        """
        Writes join-server.json and join-client.json, which agents name in secure_join,
        and management.token and ca.pem for the command line. Only you can read them.
        Creates DIRECTORY if it is missing, and fails if it has one of these files.
        Needs no agent. Run it once for a cluster.
        """,
        "consul secure init secrets");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (arguments.size() != 1) {
      return terminal.fail("Expected one argument: the directory for the secrets");
    }
    try {
      for (Path file : agent.createJoinFiles(Path.of(arguments.getFirst()))) {
        terminal.print("==> Saved " + file);
      }
      return ExitCode.OK;
    } catch (IOException e) {
      return terminal.fail("Error creating the secrets: " + FileErrors.describe(e));
    }
  }
}
