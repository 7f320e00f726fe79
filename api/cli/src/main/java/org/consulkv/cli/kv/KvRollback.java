package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;

/// `consul kv rollback`.
public final class KvRollback extends ClientCommand {
  private final Flag at =
      flags.string("at", "POINT", "Point whose values become current; required");
  private final Flag recurse =
      flags.toggle("recurse", "Restores all keys that start with KEY, which may then be omitted");

  public KvRollback() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv rollback -at=POINT [options] [KEY]",
        "Restores former values from the history",
        """
        A single transaction brings back the values and flags of that point, and removes
        keys that were created later. Locks are not restored.

        A POINT is an index, a time in RFC 3339 format, an age such as 5m, or "now".
        The servers need kv_history, which -dev enables.
        """,
        "consul kv rollback -at=42 app/color",
        "consul kv rollback -recurse -at=2026-01-31T08:00:00Z app/");
  }

  @Override
  protected String failure() {
    return "Error! Failed rolling back";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, recurse.isOn());
    if (!at.isSet()) {
      return terminal.fail("Error! Missing -at");
    }
    Request request =
        client.put("/v1/kv-rollback/" + PercentEncoding.key(key)).param("at", at.text());
    if (recurse.isOn()) {
      request.param("recurse", "");
    }
    if (!(request.sendOk().json() instanceof JsonObject result)) {
      throw new ClientError("the response is not a JSON object");
    }
    terminal.print(
        "Success! Rolled back "
            + key
            + ": "
            + result.number("Written")
            + " written, "
            + result.number("Deleted")
            + " deleted");
    return ExitCode.OK;
  }
}
