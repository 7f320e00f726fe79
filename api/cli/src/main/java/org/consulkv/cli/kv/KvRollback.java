package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;

/// `consul kv rollback`.
public final class KvRollback extends ClientCommand {
  private final Flag at =
      flags.string("at", "The index or the time (RFC 3339) to return to. Required.");
  private final Flag recurse =
      flags.toggle("recurse", "Restores all keys under the prefix; no prefix means all keys.");

  public KvRollback() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul kv rollback -at=POINT [options] KEY_OR_PREFIX

      Restores former values, flags and TTLs in one transaction, and deletes keys that
      did not exist then. "consul kv diff" shows what it would undo.

          $ consul kv rollback -recurse -at=844 redis/
    """;
  }

  @Override
  protected String failure() {
    return "Error! Failed rolling back";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    KeyArgument argument = KeyArgument.required(arguments, recurse.isOn());
    if (!argument.error().isEmpty()) {
      return terminal.fail(argument.error());
    }
    String key = argument.text();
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
