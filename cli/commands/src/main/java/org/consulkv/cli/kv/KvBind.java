package org.consulkv.cli.kv;

import java.io.IOException;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;

/// `consul kv bind`.
public final class KvBind extends ClientCommand {
  private final BindingFlags binding = new BindingFlags(flags);
  private final Flag checkFile =
      flags.string("check-file", "FILE", "Adds the check that this JSON file defines");

  public KvBind() {
    super(RequestScope.NAMESPACE, "Error! Failed binding");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv bind [options] KEY",
        "Attaches health checks to an existing key",
        """
        The options replace all checks of the key; its value and ModifyIndex stay. A key
        can refer to existing checks, on the agent's node unless you specify NODE. It
        can also have one check of its own, which runs on the agent that you call. With
        -probe-from=servers, the check survives the loss of any one machine. That is the
        default if the agent has agentless.enabled.

        In a target, {value} stands for the value of the key, which must then be
        HOST:PORT. FILE has the fields of a request to /v1/agent/check/register.
        """,
        "consul kv bind -check=service:db config/db/primary",
        "consul kv bind -tcp={value} -probe-from=servers -delete-after=1h backends/a");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, false);
    Request request = client.put(KvCalls.healthPath(key));
    if (checkFile.isSet()) {
      request.jsonBody(binding.with(definition()));
    } else if (binding.isSet()) {
      binding.addTo(request);
    } else {
      return terminal.fail("Error! Missing -check, -http, -tcp, -grpc, -check-ttl or -check-file");
    }
    return change(request, "Bound", key, client, terminal);
  }

  /// Sends a request that binds or unbinds a key, and reports the outcome.
  static int change(Request request, String done, String key, Client client, Terminal terminal) {
    if (!KvCalls.write(request)) {
      terminal.error("Error! No key exists at: " + key);
      KeyArgument.noteNeighbour(client, key, terminal);
      return ExitCode.FAILED;
    }
    terminal.print("Success! " + done + ": " + key);
    return ExitCode.OK;
  }

  private JsonObject definition() {
    try {
      if (InputFiles.json(checkFile.text()) instanceof JsonObject definition) {
        return definition;
      }
      throw new JsonError("expected an object");
    } catch (JsonError e) {
      throw new CommandError("Error! Malformed check in " + checkFile.text() + ": " + e.text());
    } catch (IOException e) {
      throw new CommandError("Error! Failed to read file: " + e.getMessage());
    }
  }
}
