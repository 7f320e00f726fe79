package org.consulkv.cli.demo;

import java.io.IOException;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.demo.DemoInstance;
import org.consulkv.process.ExitCode;

/// `consul demo serve`. One process serves and holds the presence, so that the demo needs no
/// further program.
///
/// Threading: confined to one thread.
public final class DemoServe extends ClientCommand {
  private final Flag id = flags.string("id", "ID", "ID of the instance").byDefault("web-4");
  private final Flag port = flags.unsigned("port", "8544", "Port to listen on");

  public DemoServe() {
    super(RequestScope.NAMESPACE, "Error deregistering service");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul demo serve [options]",
        "Runs one more instance of the demo's service",
        """
        Answers HTTP requests on 127.0.0.1 with its ID, and registers as an instance of
        web until you interrupt it. For your own programs, use "consul services run".
        It fails unless the key config/web/workers is a positive number, or missing.
        """,
        "consul demo serve -id=web-5 -port=8545");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (port.number() < 1 || port.number() > 0xffff) {
      return terminal.fail("-port must be from 1 to 65535");
    }
    try {
      new DemoInstance(id.text(), (int) port.number()).run(client, terminal);
      return ExitCode.OK;
    } catch (IOException e) {
      return terminal.fail(
          "Error: cannot bind port " + port.number() + ": " + e.getMessage() + ". Change -port");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }
}
