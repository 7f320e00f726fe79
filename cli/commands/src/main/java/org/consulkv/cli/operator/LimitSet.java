package org.consulkv.cli.operator;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator limit set`.
public final class LimitSet extends ClientCommand {
  private final Flag rate =
      flags.unsigned("rate", "", "Allows this many requests per second on each server; required");

  public LimitSet() {
    super(RequestScope.DATACENTER, "Error setting the limit");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator limit set [options] ACCESSOR",
        "Sets the rate limit of a token",
        """
        ACCESSOR is the accessor ID that "consul operator top" prints. Each server of
        the datacenter rejects the token's excess requests with status 429. Sessions,
        keys and checks stay alive, but their changes may be delayed. The rate limit
        commands are never limited. The limit lasts until you delete it or the token.
        You need operator:write.
        """,
        "consul operator limit set -rate=50 6a1253d2-1785-24fd-91c2-f8e78c745511");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String path = path(arguments);
    if (rate.number() < 1) {
      return terminal.fail("Must specify a -rate of at least 1 request per second");
    }
    client.put(path).jsonBody(new JsonObject().put("Rate", rate.number())).sendOk().close();
    terminal.print(
        "Limited token "
            + arguments.getFirst()
            + " to "
            + rate.number()
            + " requests per second on each server");
    return ExitCode.OK;
  }

  /// The path of the limit that the only argument names.
  static String path(List<String> arguments) {
    if (arguments.isEmpty()) {
      throw new CommandError("Must specify the accessor ID of a token");
    }
    refuseSecondArgument(arguments);
    return "/v1/operator/token-limit/" + arguments.getFirst();
  }
}
